package controller

import (
	"encoding/json"
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
)

func (l *restoringServer) annotate(key, value string) {
	text, _ := json.Marshal(map[string]map[string]map[string]string{"metadata": {"annotations": {key: value}}})
	l.patch(l.t, l.instance(l.t, l.ns, "shop"), string(text))
}

func TestAStandbyOpensOnlyForItsOwnCutover_AndCanThenBeClosed(t *testing.T) {
	t.Parallel()
	l := newRestoringServer(t, desired.KindInstance,
		"restoreFrom: {store: {s3: {bucket: sql}}, archive: shop-k3v9x2, follow: true}, backup: {store: {s3: "+
			"{bucket: sql}}}")
	shop := func() *v1alpha1.SQLServerInstance { return l.instance(t, l.ns, "shop") }
	remove := func() error {
		return l.cli.Patch(t.Context(), shop(),
			client.RawPatch(types.MergePatchType, []byte(`{"spec":{"restoreFrom":null}}`)))
	}
	report := restoring(backup.RecoveryRestoring, backup.DatabaseRestored)
	report.Standby = &backup.StandbyReport{State: backup.StandbyBehind, Problem: "db0: a log backup is missing"}
	l.reports["shop-0 restore"] = report
	l.expect(false, v1alpha1.ReasonStandbyBehind, "a log backup is missing")
	report.Standby.State = backup.StandbyFollowing
	l.expect(false, v1alpha1.ReasonStandby)
	before := shop()
	l.step()

	switch s := shop(); {
	case s.ResourceVersion != before.ResourceVersion:
		t.Errorf("the resource was written: at rest, after version %s: %+v", before.ResourceVersion, s)
	case s.Status.Phase != v1alpha1.PhaseStandby:
		t.Errorf("not a standby: at rest, after version %s: %+v", before.ResourceVersion, s)
	case !l.tasks["shop-0 restore"].From.Follow:
		t.Errorf("the task does not follow: at rest, after version %s: %+v", before.ResourceVersion, s)
	case status.FindCondition(s.Status.Conditions, v1alpha1.ConditionReady).Status != metav1.ConditionTrue:
		t.Errorf("not ready: at rest, after version %s: %+v", before.ResourceVersion, s)
	}

	if err := remove(); !contains(err, "cannot be removed from a standby") {
		t.Errorf("before the cutover: %v", err)
	}

	for _, q := range []v1alpha1.Request{
		{ID: "copied", AllowDataLoss: true, Cutover: &v1alpha1.CutoverRequest{UID: "another"}},
		{ID: "unproven", Cutover: &v1alpha1.CutoverRequest{UID: string(before.UID)}},
	} {
		q.Kind = v1alpha1.RequestCutover
		l.annotate(v1alpha1.AnnotationRequest, q.String())
		l.step()

		if last := shop().Status.LastRequest; l.tasks["shop-0 restore"].Cutover != nil ||
			last.ID != q.ID ||
			last.Result != v1alpha1.RequestRefused {
			t.Errorf("%s: %+v", q.ID, last)
		}
	}

	q := v1alpha1.Request{
		ID:      "own",
		Kind:    v1alpha1.RequestCutover,
		Cutover: &v1alpha1.CutoverRequest{UID: string(before.UID), Closure: "c", Hold: true, Without: []string{"x"}},
	}
	l.annotate(v1alpha1.AnnotationRequest, q.String())
	l.step()

	if got := l.tasks["shop-0 restore"].Cutover; !reflect.DeepEqual(got, &backup.Cutover{
		ID:      "own",
		Closure: "c",
		Hold:    true,
		Without: []string{"x"},
	}) {
		t.Errorf("the task has %+v", got)
	}

	q.Cutover.WithoutUnlisted = true
	l.annotate(v1alpha1.AnnotationRequest, q.String())
	report.Standby.NeedsConsent = true
	report.Standby.Waiting = "hr would stay behind"
	l.expect(false, v1alpha1.ReasonServerRestoreBlocked, "hr would stay behind")

	if got := l.tasks["shop-0 restore"].Cutover; !got.WithoutUnlisted {
		t.Errorf("the task lacks the consent: %+v", got)
	}

	report.Standby.NeedsConsent = false
	report.Stage = backup.RecoveryDone
	report.Standby.Opened = true
	l.reports["shop-0 restore"] = report
	l.expect(true, v1alpha1.ReasonServerRestored)

	if err := remove(); err != nil || shop().Status.LastRequest.Result != v1alpha1.RequestDone {
		t.Errorf("after the cutover: %v, %+v", err, shop().Status.LastRequest)
	}

	for _, text := range []string{v1alpha1.Closure{ID: "c", Stage: v1alpha1.ClosureFinal}.String(), ""} {
		l.annotate(v1alpha1.AnnotationClosed, text)
		l.step()

		var service corev1.Service
		err := l.cli.Get(t.Context(), client.ObjectKey{Namespace: l.ns, Name: before.ServiceName()}, &service)
		if closed := text != ""; err != nil ||
			(service.Spec.Selector[v1alpha1.AnnotationClosed] != "") != closed ||
			(shop().Status.Phase == v1alpha1.PhaseClosed) != closed {
			t.Errorf("with %q: %v, selector %v, phase %s", text, err, service.Spec.Selector, shop().Status.Phase)
		}
	}
}
