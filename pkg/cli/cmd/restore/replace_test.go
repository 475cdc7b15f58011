package restore_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

// replacer answers each request at once.
func (w groupFixture) replacer(result, message string) { w.replacerAtStage("Swap", result, message) }

func (w groupFixture) replacerAtStage(stage, result, message string) {
	w.React(func(_ string, u *unstructured.Unstructured) {
		var d v1alpha1.SQLServerDatabase
		q, _ := v1alpha1.ParseRequest(u.GetAnnotations()[v1alpha1.AnnotationRequest])
		if q == nil || runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &d) != nil {
			return
		}

		d.Status.LastRequest = &v1alpha1.LastRequestStatus{ID: q.ID, Result: result, Message: message}
		d.Status.Replacement = &v1alpha1.DatabaseReplacementStatus{
			ID:      q.ID,
			Phase:   v1alpha1.RestorePhase(result),
			KeptAs:  "orders_before_1",
			KeptOn:  "demo-1",
			Request: q.Replace,
			Stage:   stage,
		}
		u.Object, _ = runtime.DefaultUnstructuredConverter.ToUnstructured(&d)
	})
}

func inGroup(p *backup.RestorePlan) { p.Replaces = &backup.LiveDatabase{GUID: "G", InGroup: true} }

func TestReplace_NeedsTheNameOfTheDatabase(t *testing.T) {
	t.Parallel()
	w := newGroupFixture(t, inGroup)
	w.replacer(v1alpha1.RequestDone, "replaced database orders")
	const args = "--replace --at " + at
	w.run(exit.NotConfirmed, args+" --yes", "lost every commit in orders after",
		"the last 1h", "as orders_before_", "cannot fail over", "--confirm=orders")
	w.run(exit.NotConfirmed, "--replace --at 2026-12-17~14:00 --confirm=orders", "needs an offset")
	w.run(exit.OK, args+" --dry-run", "nothing was changed")
	w.run(exit.Usage, args+" --new-name x")
	w.wrote(0)
	w.run(exit.OK, args+" --confirm=orders", "replaced database orders",
		"--replica demo-1 -d orders_before_1", "database drop demo orders_before_1")

	d := w.object("orders")
	want := v1alpha1.ReplaceRequest{
		ObjectUID:    string(d.UID),
		DatabaseGUID: "G",
		InGroup:      true,
		PointInTime:  at,
		Archive:      "demo-k3v9x2",
	}

	sent, _ := v1alpha1.ParseRequest(d.Annotations[v1alpha1.AnnotationRequest])
	if sent.Kind != v1alpha1.RequestRestore {
		t.Errorf("the request has the kind %q, want a restore", sent.Kind)
	}

	if sent.Replace != want {
		t.Errorf("the request asks for %+v, want %+v", sent.Replace, want)
	}

	if d.UID == "" {
		t.Errorf("the object %s has no UID", d.Name)
	}

	if d.Spec.RestoreFrom != nil {
		t.Errorf("the spec has restoreFrom: %+v", d.Spec.RestoreFrom)
	}

	w.replacer(v1alpha1.RequestFailed, "x.trn is damaged")
	w.run(exit.Unexpected, args+" --confirm=orders", "x.trn is damaged")
}

func TestReplace_TheSameCommandFollowsIt(t *testing.T) {
	t.Parallel()
	w := newGroupFixture(t, inGroup)
	w.replacer(v1alpha1.RequestRunning, "")
	w.run(exit.OK, "--replace --at 10m~ago --confirm=orders --wait=false")
	w.run(exit.OK, "--replace --at 10m~ago --wait=false")
	w.run(exit.Conflict, "--replace --at 5m~ago --confirm=orders", "has not ended")
	w.wrote(2)
}

func TestReplace_OffersToCancelOnlyBeforeTheSwap(t *testing.T) {
	t.Parallel()

	for stage, want := range map[string]bool{"": true, "Swap": false, "Open": false} {
		w := newGroupFixture(t, inGroup)
		w.replacerAtStage(stage, v1alpha1.RequestRunning, "")

		const replace = "restore demo --database orders --replace --confirm=orders --at "
		_, timedOut := w.execute(exit.Timeout, replace+"10m~ago --timeout 1s")
		_, refused := w.execute(exit.Conflict, replace+"5m~ago")

		command := "mssql cancel " + w.object("orders").Status.Replacement.ID
		for _, said := range []string{timedOut, refused} {
			if strings.Contains(said, command) != want || strings.Contains(said, "to cancel") != want {
				t.Errorf("at the stage %q: %s", stage, said)
			}
		}
	}
}

func TestReplace_NeedsADatabaseThatIsOnlineOrDamaged(t *testing.T) {
	t.Parallel()
	w := newGroupFixture(t, nil)
	w.run(exit.Refused, "--replace --confirm=orders", "in an unknown state")
	w.plan(func(p *backup.RestorePlan) { p.LiveState = "OFFLINE" })
	w.run(exit.Refused, "--replace --confirm=orders", "it is OFFLINE")
	w.plan(func(p *backup.RestorePlan) { p.Live = false })
	w.run(exit.NotFound, "--replace --confirm=orders", "without --replace")
	w.wrote(0)
}

func TestANamedBackupIsRestoredByItsName(t *testing.T) {
	t.Parallel()
	w := newGroupFixture(t, inGroup)
	w.run(exit.Usage, "--backup= --yes")
	w.run(exit.Usage, "--backup pre-2 --at "+at)
	w.wrote(0)
	named := func(p *backup.RestorePlan) {
		inGroup(p)
		p.Backup = "pre-2"
	}
	w.plan(named)
	w.operator(v1alpha1.RestoreDone, v1alpha1.ReasonAsExpected, "")
	w.run(exit.OK, "--backup pre-2 --yes")

	if from := w.object("orders-pre-2").Spec.RestoreFrom; from.PointInTime != "backup:pre-2" {
		t.Errorf("%+v", from)
	}

	w = newGroupFixture(t, named)
	w.replacer(v1alpha1.RequestRunning, "")
	w.run(exit.OK, "--backup pre-2 --replace --confirm=orders --wait=false")
	w.run(exit.Conflict, "--backup pre-3 --replace --confirm=orders --wait=false")

	if q, _ := v1alpha1.ParseRequest(
		w.object("orders").Annotations[v1alpha1.AnnotationRequest],
	); q.Replace.PointInTime != "backup:pre-2" {
		t.Errorf("%+v", q)
	}
}

func damagedInGroup(p *backup.RestorePlan) {
	p.Damaged = &backup.LiveDatabase{GUID: backup.DamagedIdentity("5"), InGroup: true}
	p.LiveState = "SUSPECT"
	p.LogFirst = true
}

func TestReplace_SaysWhatADamagedDatabaseLoses(t *testing.T) {
	t.Parallel()
	w := newGroupFixture(t, damagedInGroup)
	w.run(exit.NotConfirmed, "--replace --yes", "restart demo", "lost nothing", ".damaged-")
	w.run(exit.NotConfirmed, "--replace --yes --at "+at, "lost every commit in orders after")
	w.wrote(0)
}

func TestReplace_PrintsTheRecoveryIfADamagedDatabaseStaysInItsGroup(t *testing.T) {
	t.Parallel()
	w := newGroupFixture(t, damagedInGroup)
	w.replacer(v1alpha1.RequestFailed, "SQL Server refuses")
	w.run(exit.Unexpected, "--replace --confirm=orders", "create ag demo-dr", "--restore-from s3://",
		"--restore-server demo")
}

func TestReplace_AsksToAcceptALossOnlyIfThePlanHasOne(t *testing.T) {
	t.Parallel()
	w := newGroupFixture(t, damagedInGroup)
	w.onTerminal = true
	w.run(exit.NotConfirmed, "--replace", "Type orders to continue")
	w.run(exit.NotConfirmed, "--replace --at "+at, "Type orders to accept data loss")
}

func TestReplace_ARefusalSaysWhatNext(t *testing.T) {
	t.Parallel()
	w := newGroupFixture(t, damagedInGroup)
	w.replacer(v1alpha1.RequestRefused, "demo has no primary now")
	w.run(exit.Refused, "--replace --confirm=orders", "run the command again", "status demo")
}

func TestRestore_ThePlanOfACopyNamesTheDamageOfItsOriginal(t *testing.T) {
	t.Parallel()
	w := newGroupFixture(t, damagedInGroup)
	w.run(exit.OK, "--new-name copy --dry-run", "orders is SUSPECT", "the last commit before the damage")
}
