package e2e

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	registrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

const (
	fitKey = "TESTS-AAAAA-BBBBB-CCCCC-DDDDD"
	// ownUser is in the spec at first. platformUser is the one that the stand-in for OpenShift assigns.
	ownUser, platformUser = 23456, 1000680000
)

var fit = topology{group: "fit", secondaries: 2}

const fitSpec = `
acceptEula: "Y"
edition: Enterprise
imagePullPolicy: IfNotPresent
replicas: [{}, {}, {}]
databases: [{name: orders}]
storage: {dataVolumeSize: 1Gi}
resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 2Gi}}
productKeySecretRef: {name: fit-license, key: pid}
podSecurityContext: {runAsUser: 23456}
hostAliases: [{ip: 127.0.0.7, hostnames: [dc.corp.example]}]
envFrom: [{configMapRef: {name: fit-settings}}]
additionalVolumes: [{name: settings, configMap: {name: fit-settings}}]
additionalVolumeMounts: [{name: settings, mountPath: /etc/settings, readOnly: true}]
`

// TestDayTwoPods runs a group with the pod options in a namespace that enforces the restricted Pod Security Standard.
func TestDayTwoPods(t *testing.T) {
	e := dayTwo(t, needsProcesses)
	e.markNamespace(t, "labels", "pod-security.kubernetes.io/enforce", "restricted")
	named := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: namespace, Name: name} }
	e.createForTest(t, &corev1.Secret{
		ObjectMeta: named("fit-license"),
		StringData: map[string]string{"pid": fitKey + "\n"},
	})
	e.createForTest(t, &corev1.ConfigMap{
		ObjectMeta: named("fit-settings"),
		Data: map[string]string{
			"GREETING":                "hello",
			"POD_NAME":                "other",
			"MSSQL_TCP_PORT":          "1",
			"MSSQL_PID":               "Express",
			"KUBERNETES_SERVICE_PORT": "1",
		},
	})
	e.createForTest(t, fitGroup(t, e.image))
	e.waitGroup(t, fit.group, "healthy", 4*time.Minute, healthy)
	s := e.scene(t, fit, false, false)

	t.Run("options reach the server", func(t *testing.T) { s.hasOptions(t, ownUser) })
	t.Run("a failover in the middle of rotate password", s.rotatesPassword)
	s.fillQuota(t)
	e.markNamespace(t, "annotations", "openshift.io/sa.scc.uid-range", fmt.Sprintf("%d/10000", platformUser))
	e.standInForOpenShift(t)
	t.Run("a pod that cannot start stops no server", s.keepsPods)
	t.Run("the platform's user takes over the volumes within the quota", func(t *testing.T) {
		s.client.reset(t)
		s.patchSpec(t, `{"podSecurityContext":null}`)
		e.waitGroup(t, fit.group, "rolled out", 5*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return healthy(g) && meta.IsStatusConditionFalse(g.Status.Conditions, v1alpha1.ConditionRollingChange)
		})
		s.hasOptions(t, platformUser)
		s.client.check(t)
		s.failsOver(t)
	})
	t.Run("no report shows the product key", s.reportHidesKey)
}

// fitGroup returns the group with only the fields of fitSpec, so that the others get their defaults.
func fitGroup(t *testing.T, image string) client.Object {
	t.Helper()

	spec := map[string]any{}
	if err := yaml.Unmarshal([]byte(fitSpec+"image: "+image), &spec); err != nil {
		t.Fatal(err)
	}

	u := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	u.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("SQLServerAvailabilityGroup"))
	u.SetNamespace(namespace)
	u.SetName(fit.group)

	return u
}

// createForTest creates an object, and deletes it when the test ends.
func (e *env) createForTest(t *testing.T, o client.Object) {
	t.Helper()

	if err := e.client.Create(t.Context(), o); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() {
		e.reportIfFailed(t)
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()

		if err := e.client.Delete(ctx, o); err != nil {
			t.Error(err)
		}
	})
}

// markNamespace sets a label or an annotation of the tests' namespace until the test ends.
func (e *env) markNamespace(t *testing.T, kind, key, value string) {
	t.Helper()
	set := func(value string) {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()

		patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{%q:{%q:%s}}}`, kind, key, value))
		if err := e.client.Patch(ctx, &corev1.Namespace{
			ObjectMeta: metav1.ObjectMeta{Name: namespace},
		}, patch); err != nil {
			t.Error(err)
		}
	}
	set(`"` + value + `"`)
	t.Cleanup(func() { set("null") })
}

// standInForOpenShift does what the constraint restricted-v2 does: it gives a pod the namespace's user and fsGroup, and
// rejects a pod that names others.
func (e *env) standInForOpenShift(t *testing.T) {
	t.Helper()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var review admissionv1.AdmissionReview
		var pod corev1.Pod
		if json.NewDecoder(r.Body).Decode(&review) != nil || json.Unmarshal(review.Request.Object.Raw, &pod) != nil {
			w.WriteHeader(http.StatusBadRequest)
			return
		}

		review.Response = &admissionv1.AdmissionResponse{
			UID:    review.Request.UID,
			Result: &metav1.Status{Message: "unable to validate against any security context constraint"},
		}
		if c := pod.Spec.SecurityContext; c.RunAsUser == nil && c.FSGroup == nil {
			review.Response = &admissionv1.AdmissionResponse{
				UID:       review.Request.UID,
				Allowed:   true,
				PatchType: new(admissionv1.PatchTypeJSONPatch),
				Patch: fmt.Appendf(
					nil,
					`[{"op":"add","path":"/spec/securityContext/runAsUser","value":%[1]d},{"op":"add","path":"/spec/securityContext/fsGroup","value":%[1]d}]`,
					platformUser,
				),
			}
		}

		_ = json.NewEncoder(w).Encode(review)
	}))
	t.Cleanup(server.Close)
	e.createForTest(t, &registrationv1.MutatingWebhookConfiguration{
		ObjectMeta: metav1.ObjectMeta{Name: "openshift"},
		Webhooks: []registrationv1.MutatingWebhook{{
			Name:                    "scc.openshift.example.com",
			AdmissionReviewVersions: []string{"v1"},
			SideEffects:             new(registrationv1.SideEffectClassNone),
			ClientConfig: registrationv1.WebhookClientConfig{
				URL:      &server.URL,
				CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
			},
			ObjectSelector: &metav1.LabelSelector{MatchLabels: map[string]string{v1alpha1.LabelInstance: fit.group}},
			Rules: []registrationv1.RuleWithOperations{{
				Operations: []registrationv1.OperationType{registrationv1.Create},
				Rule: registrationv1.Rule{
					APIGroups:   []string{""},
					APIVersions: []string{"v1"},
					Resources:   []string{"pods"},
				},
			}},
		}},
	})
}

// hasOptions looks at the processes of every server.
func (s *scene) hasOptions(t *testing.T, user int) {
	t.Helper()

	for replica := range s.node {
		var read func(file string) string
		for _, pid := range processesOf(t, s.e.containerID(t, replica)) {
			of := func(file string) string {
				b, _ := os.ReadFile(fmt.Sprintf("/proc/%d/%s", pid, file))
				return string(b)
			}
			if of("comm") == "sqlservr\n" {
				read = of
			}
		}

		if read == nil {
			t.Fatalf("%s runs no sqlservr", replica)
		}

		environ := strings.Split(read("environ"), "\x00")
		for what, holds := range map[string]bool{
			"the user":     strings.Contains(read("status"), fmt.Sprintf("Uid:\t%d\t", user)),
			"the variable": slices.Contains(environ, "GREETING=hello"),
			"the operator's variables": slices.Contains(environ, "POD_NAME="+replica) &&
				!slices.Contains(environ, "MSSQL_TCP_PORT=1"),
			"the product key": slices.Contains(environ, "MSSQL_PID="+fitKey),
			"the volume":      read("root/etc/settings/GREETING") == "hello",
			"the host alias":  strings.Contains(read("root/etc/hosts"), "dc.corp.example"),
		} {
			if !holds {
				t.Errorf("%s lacks %s", replica, what)
			}
		}
	}
}

// failsOver kills the primary's server, and waits until the group is healthy and has every row.
func (s *scene) failsOver(t *testing.T) {
	t.Helper()
	s.client.reset(t)
	s.primary, s.epoch = s.e.group(t, s.group).Status.PrimaryReplica, s.authority(t).Epoch
	s.signal(t, s.primary, "KILL")
	s.e.waitGroup(t, s.group, "failed over", 3*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return s.granted(t) && healthy(g)
	})
	s.client.waitCount(t, 20, time.Minute)
	s.client.check(t)
}

func (s *scene) rotatesPassword(t *testing.T) {
	secret := func() (password, previous string) {
		var o corev1.Secret
		if err := s.e.client.Get(t.Context(), client.ObjectKey{
			Namespace: namespace,
			Name:      v1alpha1.OperatorSecretName(s.group),
		}, &o); err != nil {
			t.Fatal(err)
		}

		return string(o.Data["password"]), string(o.Data[v1alpha1.PreviousPasswordKey])
	}
	plugin := func(args ...string) result {
		return s.e.plugin(t, 3*time.Minute, append(args, "-n", namespace, "--yes")...).must(t, 0)
	}

	// Without a fault, writers notice nothing.
	first, _ := secret()
	s.client.reset(t)
	plugin("rotate", "password", s.group)

	second, previous := secret()
	r := s.client.check(t)
	switch {
	case second == first:
		t.Error("the password has not changed")
	case previous != "":
		t.Error("the previous password is kept")
	case r.LastError != "":
		t.Errorf("the client got an error: %v", r.LastError)
	case s.granted(t):
		t.Error("the rotation caused a failover")
	}

	// A fenced replica keeps the rotation open. Controller and primary are killed meanwhile.
	fenced := s.secondaries[0]
	plugin("fence", "on", s.group, fenced)
	plugin("rotate", "password", s.group, "--wait=false")
	s.killController(t)
	s.signal(t, s.primary, "KILL")
	s.e.waitGroup(t, s.group, "failed over, and waiting for the fenced replica only",
		3*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return s.granted(t) &&
				g.Status.PasswordRotation != nil &&
				slices.Equal(g.Status.PasswordRotation.WaitingFor, []string{fenced})
		})

	if out := s.e.plugin(
		t, time.Minute, "status", s.group, "-n", namespace,
	).stdout; !strings.Contains(out, fenced+"; a stopped or fenced server") {
		t.Error("the status does not name the replica that the rotation waits for")
	}

	if _, previous := secret(); previous != second {
		t.Error("the old password is gone although the fenced replica has it")
	}

	plugin("fence", "off", s.group, fenced)
	s.e.waitGroup(t, s.group, "rotated", 3*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return healthy(g) && g.Status.PasswordRotation == nil
	})

	if third, previous := secret(); third == second || previous != "" {
		t.Errorf("changed %v, previous kept %v", third != second, previous != "")
	}

	s.client.waitCount(t, 20, time.Minute)
	s.client.check(t)
}

// fillQuota creates a quota that leaves no room beside the pods that exist.
func (s *scene) fillQuota(t *testing.T) {
	t.Helper()

	var pods corev1.PodList
	if err := s.e.client.List(t.Context(), &pods, client.InNamespace(namespace)); err != nil {
		t.Fatal(err)
	}

	var total resource.Quantity
	for _, p := range pods.Items {
		total.Add(*p.Spec.Containers[0].Resources.Limits.Memory())
	}

	q := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "fit"}}
	q.Spec.Hard = corev1.ResourceList{corev1.ResourceLimitsMemory: total}
	s.e.createForTest(t, q)
	s.e.waitGroup(t, s.group, "counted by the quota", time.Minute, func(*v1alpha1.SQLServerAvailabilityGroup) bool {
		return s.e.client.Get(t.Context(), client.ObjectKeyFromObject(q), q) == nil && len(q.Status.Used) > 0
	})
}

func (s *scene) patchSpec(t *testing.T, spec string) {
	t.Helper()

	if err := s.e.client.Patch(t.Context(), s.e.group(t, s.group),
		client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`))); err != nil {
		t.Fatal(err)
	}
}

func (s *scene) keepsPods(t *testing.T) {
	containers := func() (ids []string) {
		for _, replica := range s.e.group(t, s.group).ReplicaNames() {
			ids = append(ids, s.e.containerID(t, replica))
		}

		return ids
	}
	before := containers()

	for _, c := range []struct{ change, undo, says string }{
		{
			change: `{"productKeySecretRef":{"name":"gone"}}`,
			undo:   `{"productKeySecretRef":{"name":"fit-license"}}`,
			says:   "Secret gone of spec.productKeySecretRef does not exist",
		},
		{change: `{"timezone":"UTC"}`, undo: `{"timezone":null}`, says: "security context constraint"},
		{
			change: `{"podSecurityContext":null,"resources":{"limits":{"memory":"3Gi"}}}`,
			undo: fmt.Sprintf(
				`{"podSecurityContext":{"runAsUser":%d},"resources":{"limits":{"memory":"2Gi"}}}`, ownUser,
			),
			says: "exceeded quota",
		},
	} {
		s.patchSpec(t, c.change)
		s.e.waitGroup(t, s.group, "held with: "+c.says, time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			got := meta.FindStatusCondition(g.Status.Conditions, v1alpha1.ConditionConfigured)
			return got != nil && strings.Contains(got.Message, c.says)
		})
		s.e.plugin(t, time.Minute, "status", s.group, "-n", namespace)
		s.patchSpec(t, c.undo)
		s.e.waitGroup(t, s.group, "healthy", time.Minute, healthy)
	}

	if after := containers(); !slices.Equal(before, after) {
		t.Errorf("the containers were %v, and are %v", before, after)
	}
}

func (s *scene) reportHidesKey(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "report")
	s.e.plugin(t, 2*time.Minute, "report", s.group, "-n", namespace, "--dir", dir).must(t, 0)

	named := false
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		text, _ := os.ReadFile(path)
		named = named || strings.Contains(string(text), "fit-license")
		if strings.Contains(string(text), fitKey) ||
			strings.Contains(string(text), base64.StdEncoding.EncodeToString([]byte(fitKey[:27]))) {
			t.Errorf("%s has the product key", path)
		}

		return err
	})
	if err != nil || !named {
		t.Errorf("the report does not have the spec (%v)", err)
	}
}
