package controller

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// forceEncryptionOf returns the value of network.forceencryption with which a pod starts SQL Server.
func forceEncryptionOf(t *testing.T, pod *corev1.Pod) string {
	t.Helper()
	args := pod.Spec.Containers[0].Args

	var settings map[string]string
	if err := json.Unmarshal([]byte(args[slices.Index(args, "--mssql-conf")+1]), &settings); err != nil {
		t.Fatal(err)
	}

	return settings[config.SettingForceEncryption]
}

// wantEncryption checks the status, and the values of all pods, separated by commas. No pod may be stopping.
func (w *rolloutGroup) wantEncryption(state v1alpha1.ClientEncryption, values string) {
	w.t.Helper()

	var got []string

	for _, pod := range w.pods(w.t, w.ns) {
		got = append(got, forceEncryptionOf(w.t, &pod))

		if pod.DeletionTimestamp != nil {
			w.t.Errorf("%s is restarted", pod.Name)
		}
	}

	if s := w.group(w.t, w.ns, "shop").Status.ClientEncryption; s != state || strings.Join(got, ",") != values {
		w.t.Fatalf("the status says %q and the pods have %q, want %q and %q", s, got, state, values)
	}
}

// runAll lets the operator create the missing pods, and runs them.
func (w *rolloutGroup) runAll() {
	w.passes()

	for _, pod := range w.pods(w.t, w.ns) {
		w.run(w.t, w.ns, pod.Name, w.nodeName)
	}

	w.publish(w.t, w.ns, "shop-0")
	w.passes()
}

// pruneAndRevert deletes the group with all that it owns, and creates it again on its PVCs.
func (w *rolloutGroup) pruneAndRevert() {
	w.t.Helper()

	for _, pod := range w.pods(w.t, w.ns) {
		w.deletePod(w.t, w.ns, pod.Name, 30)
		w.end(w.t, w.ns, pod.Name)
	}

	w.passes()

	if err := w.cli.Delete(w.t.Context(), w.group(w.t, w.ns, "shop")); err != nil {
		w.t.Fatal(err)
	}

	// The API server of this test collects no garbage.
	for kind, version := range map[string]string{
		"Pod": "v1", "ConfigMap": "v1", "Secret": "v1", "Service": "v1", "ServiceAccount": "v1",
		"Role": "rbac.authorization.k8s.io/v1", "RoleBinding": "rbac.authorization.k8s.io/v1",
		"PodDisruptionBudget": "policy/v1", "Lease": "coordination.k8s.io/v1",
	} {
		list := metav1.PartialObjectMetadataList{TypeMeta: metav1.TypeMeta{APIVersion: version, Kind: kind + "List"}}
		err := w.cli.List(w.t.Context(), &list, client.InNamespace(w.ns))

		for _, item := range list.Items {
			if item.APIVersion, item.Kind = version, kind; len(item.OwnerReferences) > 0 {
				err = errors.Join(err, w.cli.Delete(w.t.Context(), &item, client.GracePeriodSeconds(0)))
			}
		}

		if err != nil {
			w.t.Fatal(err)
		}
	}

	w.createGroup(w.t, w.ns, "shop", "")
	w.runAll()
}

// newUpgradedGroup returns a running group whose status, pods and PVCs know nothing of network.forceencryption.
func newUpgradedGroup(t *testing.T) *rolloutGroup {
	t.Helper()
	w := &rolloutGroup{apiServer: needAPIServer(t), t: t, report: healthyReport("shop-0")}
	w.ns, w.nodeName = w.namespace(t), w.node(t, "boot-1", true)
	w.r, _ = groupReconciler(w.cli, w.cli, &fakeEngine{
		answer: func(ag.Key) (agops.Report, error) { return w.report, nil },
	})
	w.createGroup(t, w.ns, "shop", goodPassword)

	setStatus := func(value string) {
		patch := client.RawPatch(types.MergePatchType, []byte(`{"status":{"clientEncryption":`+value+`}}`))
		group := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: "shop"}}

		if err := w.cli.Status().Patch(t.Context(), group, patch); err != nil {
			t.Fatal(err)
		}
	}

	setStatus(`"Pending"`)
	w.runAll()
	setStatus("null")
	w.passes()

	return w
}

// replaceStopping replaces the pods that the operator stops, until it stops none.
func (w *rolloutGroup) replaceStopping() {
	for range 3 {
		for _, pod := range w.pods(w.t, w.ns) {
			if pod.DeletionTimestamp != nil {
				w.restart(pod.Name)
			}
		}
	}
}

func TestClientEncryption_IsForcedOnANewGroupUnlessTheSpecTurnsItOff(t *testing.T) {
	t.Parallel()
	w := newRolling(t)
	w.wantEncryption(v1alpha1.ClientEncryptionForced, "1,1,1")

	w.pruneAndRevert()
	w.wantEncryption(v1alpha1.ClientEncryptionForced, "1,1,1")

	w.patch(`{"spec":{"mssqlConf":{"network.ForceEncryption":"0"}}}`)
	w.replaceStopping()
	w.wantEncryption(v1alpha1.ClientEncryptionOptional, "0,0,0")

	w.patch(`{"spec":{"mssqlConf":null}}`)
	w.replaceStopping()
	w.wantEncryption(v1alpha1.ClientEncryptionForced, "1,1,1")
}

func TestClientEncryption_IsForcedOnANewInstance(t *testing.T) {
	t.Parallel()
	w := newWindowed(t)

	state := w.instance(t, w.ns, "db").Status.ClientEncryption
	if got := forceEncryptionOf(t, w.pod(t, w.ns, "db-0")); got != "1" || state != v1alpha1.ClientEncryptionForced {
		t.Errorf("the pod has %q, and the status says %q", got, state)
	}
}

func TestClientEncryption_NoOtherEventSwitchesAnExistingGroup(t *testing.T) {
	t.Parallel()
	w := newUpgradedGroup(t)
	w.wantEncryption(v1alpha1.ClientEncryptionPending, ",,")

	for name, event := range map[string]func(){
		"an eviction": func() { w.deletePod(t, w.ns, "shop-1", 30) },
		"a rollout":   func() { w.patch(`{"spec":{"timezone":"Europe/Berlin"}}`) },
		"a restart without the consent": func() {
			w.annotate(v1alpha1.AnnotationRequest, v1alpha1.Request{ID: "r1", Kind: v1alpha1.RequestRestart}.String())
		},
	} {
		t.Log(name)
		before := w.pod(t, w.ns, "shop-1").UID
		event()
		w.replaceStopping()
		w.wantEncryption(v1alpha1.ClientEncryptionPending, ",,")

		if w.pod(t, w.ns, "shop-1").UID == before {
			t.Fatal("no pod was replaced")
		}
	}

	w.pruneAndRevert()
	w.wantEncryption(v1alpha1.ClientEncryptionPending, ",,")

	w.patch(`{"spec":{"replicas":[{},{},{},{}]}}`)
	w.wantEncryption(v1alpha1.ClientEncryptionPending, ",,,")
}

func TestClientEncryption_ARequestedRestartSwitchesAllReplicas(t *testing.T) {
	t.Parallel()

	for name, isCanceled := range map[string]bool{"to its end": false, "canceled after one replica": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newUpgradedGroup(t)
			w.annotate(v1alpha1.AnnotationRequest,
				v1alpha1.Request{ID: "r1", Kind: v1alpha1.RequestRestart, ForceEncryption: true}.String())

			if isCanceled {
				w.end(t, w.ns, "shop-2")
				w.passes()
				w.deletePod(t, w.ns, "shop-2", 0)
				w.passes()
				w.patch(`{"metadata":{"annotations":null}}`)
				w.run(t, w.ns, "shop-2", w.nodeName)
				w.passes()
			}

			w.replaceStopping()
			w.wantEncryption(v1alpha1.ClientEncryptionForced, "1,1,1")

			w.pruneAndRevert()
			w.wantEncryption(v1alpha1.ClientEncryptionForced, "1,1,1")
		})
	}
}
