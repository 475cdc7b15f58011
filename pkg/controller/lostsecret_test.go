package controller

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/group"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// running is a group "shop" of three that has worked, with shop-0 as its primary. spec has further fields.
func (a apiServer) running(t *testing.T, ns, spec string) (*group.Reconciler, *recorder) {
	t.Helper()

	text := "kind: SQLServerAvailabilityGroup\nmetadata: {name: shop}\nspec: {acceptEula: \"Y\", replicas: " +
		"[{}, {}, {}], " + spec + "}"
	if err := a.cli.Create(t.Context(), object(t, text, ns)); err != nil {
		t.Fatal(err)
	}

	r, rec := groupReconciler(a.cli, a.cli, &fakeEngine{
		answer: func(ag.Key) (agops.Report, error) { return healthyReport("shop-0"), nil },
	})
	pass(t, r, ns, "shop", 1)
	a.runOnOwnNodes(t, ns)
	a.publish(t, ns, "shop-0")

	if err := a.cli.Status().Patch(t.Context(), a.group(t, ns, "shop"),
		client.RawPatch(types.MergePatchType, []byte(`{"status":{"initializationComplete":true}}`))); err != nil {
		t.Fatal(err)
	}

	pass(t, r, ns, "shop", 2)

	return r, rec
}

// secret is nil when there is none.
func (a apiServer) secret(t *testing.T, ns, name string) *corev1.Secret {
	t.Helper()

	s := &corev1.Secret{}
	if err := a.cli.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: name}, s); err != nil {
		if client.IgnoreNotFound(err) != nil {
			t.Fatal(err)
		}

		return nil
	}

	return s
}

func (a apiServer) deleteSecret(t *testing.T, ns, name string) {
	t.Helper()

	if err := a.cli.Delete(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name},
	}); err != nil {
		t.Fatal(err)
	}
}

func (a apiServer) patch(t *testing.T, o client.Object, text string) {
	t.Helper()

	if err := a.cli.Patch(t.Context(), o, client.RawPatch(types.MergePatchType, []byte(text))); err != nil {
		t.Fatal(err)
	}
}

func (a apiServer) condition(t *testing.T, ns, kind string) metav1.Condition {
	t.Helper()
	return status.FindCondition(a.group(t, ns, "shop").Status.Conditions, kind)
}

func startsWithout(pod *corev1.Pod, secret string) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.Secret != nil && v.Secret.SecretName == secret && ptr.Deref(v.Secret.Optional, false)
	})
}

func TestWithoutTheSecretOfSANoPasswordChangesAndPodsStillStart(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	const own = "saPasswordSecretRef: {name: mine, key: SA_PASSWORD}"
	for name, c := range map[string]struct {
		spec, secret, reason string
	}{
		"the generated Secret is deleted":    {spec: "", secret: "shop-sa", reason: v1alpha1.ReasonSecretMissing},
		"the generated Secret loses its key": {spec: "", secret: "shop-sa", reason: v1alpha1.ReasonSecretKeyMissing},
		"the user's Secret is deleted":       {spec: own, secret: "mine", reason: v1alpha1.ReasonSecretMissing},
		"the user's Secret loses its key":    {spec: own, secret: "mine", reason: v1alpha1.ReasonSecretKeyMissing},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := a.namespace(t)
			a.createSecret(t, ns, "mine", map[string]string{"SA_PASSWORD": goodPassword})

			r, _ := a.running(t, ns, c.spec)
			old := a.pod(t, ns, "shop-0")
			if c.reason == v1alpha1.ReasonSecretMissing {
				a.deleteSecret(t, ns, c.secret)
			} else {
				a.patch(t, a.secret(t, ns, c.secret), `{"data":null}`)
			}

			pass(t, r, ns, "shop", 2)

			if s := a.secret(t, ns, c.secret); s != nil && len(s.Data) > 0 {
				t.Fatal("the Secret has a new password, which the instance managers give to sa")
			}

			if got := a.condition(t, ns, v1alpha1.ConditionConfigured); got.Reason != c.reason ||
				!strings.Contains(got.Message, "keeps its password") ||
				!strings.Contains(got.Message, c.secret) {
				t.Errorf("%+v", got)
			}

			// The primary's node restarts, and its kubelet cannot mount the Secret any more.
			a.podStatus(t, a.pod(t, ns, "shop-0"), func(s *corev1.PodStatus) {
				s.Conditions = []corev1.PodCondition{{
					Type:   corev1.PodReadyToStartContainers,
					Status: corev1.ConditionFalse,
				}}
				s.ContainerStatuses[0].State = corev1.ContainerState{
					Terminated: &corev1.ContainerStateTerminated{Reason: "Unknown", ExitCode: 255},
				}
			})
			pass(t, r, ns, "shop", 1)

			if a.pod(t, ns, "shop-0").DeletionTimestamp == nil {
				t.Fatal("a pod that cannot start without the Secret is not replaced")
			}

			a.end(t, ns, "shop-0")
			pass(t, r, ns, "shop", 1)
			a.deletePod(t, ns, "shop-0", 0)
			pass(t, r, ns, "shop", 2)

			pod := a.pod(t, ns, "shop-0")
			if pod == nil || pod.DeletionTimestamp != nil || !startsWithout(pod, c.secret) {
				t.Fatalf("no pod that starts without the Secret: %v", pod)
			}

			if was, is := old.Annotations[v1alpha1.AnnotationDigest],
				pod.Annotations[v1alpha1.AnnotationDigest]; was != is {
				t.Errorf("the digest was %s and is %s", was, is)
			}

			// The remedy restarts nothing.
			if s := a.secret(t, ns, c.secret); s != nil {
				a.patch(t, s, `{"stringData":{"SA_PASSWORD":"`+goodPassword+`"}}`)
			} else {
				a.createSecret(t, ns, c.secret, map[string]string{"SA_PASSWORD": goodPassword})
			}

			a.run(t, ns, "shop-0", old.Spec.NodeName)
			pass(t, r, ns, "shop", 2)

			if got := a.condition(t, ns, v1alpha1.ConditionConfigured); got.Status != metav1.ConditionTrue {
				t.Errorf("%+v", got)
			}

			for _, p := range a.pods(t, ns) {
				if p.DeletionTimestamp != nil {
					t.Errorf("%s is replaced", p.Name)
				}
			}
		})
	}
}

// Pods that run have the last copies of the password.
func TestNoRolloutBeginsWithoutTheSecretOfSA(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	r, _ := a.running(t, ns, "")
	a.patch(t, a.group(t, ns, "shop"), `{"spec":{"saPasswordSecretRef":{"name":"typo","key":"SA_PASSWORD"}}}`)
	pass(t, r, ns, "shop", 2)

	for _, p := range a.pods(t, ns) {
		if p.DeletionTimestamp != nil {
			t.Errorf("%s is replaced", p.Name)
		}
	}

	if got := a.condition(t, ns, v1alpha1.ConditionRollingChange); got.Reason != v1alpha1.ReasonRolloutWaits ||
		!strings.Contains(got.Message, "typo") {
		t.Errorf("%+v", got)
	}
}

func TestAResourceThatIsCreatedAgainOverItsVolumeGetsNoNewPassword(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	for name, bound := range map[string]bool{
		"a server has used the volume": true,
		"the PVC never had a volume":   false,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := a.namespace(t)
			text := "kind: SQLServerInstance\nmetadata: {name: db}\nspec: {acceptEula: \"Y\", storage: " +
				"{storageClassName: " + a.storageClass(t, false) + "}}"
			r, _ := instanceReconciler(a.cli, a.cli)
			create := func() {
				t.Helper()

				if err := a.cli.Create(t.Context(), object(t, text, ns)); err != nil {
					t.Fatal(err)
				}

				pass(t, r, ns, "db", 2)
			}
			create()

			if bound {
				a.bind(t, ns, "data-db-0")
			}

			if err := a.cli.Delete(t.Context(), object(t, text, ns)); err != nil {
				t.Fatal(err)
			}

			a.deleteSecret(t, ns, "db-sa")
			create()

			if generated := a.secret(t, ns, "db-sa") != nil; generated == bound {
				t.Errorf("a password was generated: %t", generated)
			}
		})
	}
}

func TestTheOperatorsOwnSecretsDoNotComeBackInSilence(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)

	r, rec := a.running(t, ns, "")
	warned := func(rec *recorder, words string) {
		t.Helper()

		if !slices.ContainsFunc(rec.all(), func(l string) bool {
			return strings.HasPrefix(l, "Warning SecretRecreated") && strings.Contains(l, words)
		}) {
			t.Errorf("no warning with %q in %q", words, rec.all())
		}
	}
	if told := strings.Join(rec.all(), "\n"); strings.Contains(told, "SecretRecreated") {
		t.Errorf("a new group was told: %s", told)
	}

	password := string(a.secret(t, ns, "shop-operator").Data["password"])
	a.deleteSecret(t, ns, "shop-operator")
	a.deleteSecret(t, ns, "shop-ca")
	pass(t, r, ns, "shop", 1)

	if string(a.secret(t, ns, "shop-operator").Data["password"]) != password {
		t.Error("the operator's password has changed")
	}

	warned(rec, "previous password")
	warned(rec, "new certificate authority")

	// A controller that never saw the password has no choice.
	a.deleteSecret(t, ns, "shop-operator")
	next, rec := groupReconciler(a.cli, a.cli, r.Engine)
	pass(t, next, ns, "shop", 1)
	warned(rec, "new password")
}
