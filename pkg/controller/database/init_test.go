package database

import (
	"errors"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

// scripted has a database with a script in a Secret.
func scripted(t *testing.T, labels map[string]string, change ...func(*v1alpha1.SQLServerDatabase)) *databaseFixture {
	t.Helper()
	db := database("orders", change...)
	db.Spec.InitScripts = []v1alpha1.InitScript{{SecretKeyRef: &v1alpha1.ScriptKey{Name: "s", Key: "a.sql"}}}
	w := newDatabaseFixture(t, db, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: "s", Labels: labels},
		Data:       map[string][]byte{"a.sql": []byte("SELECT 1")},
	})
	w.Live = w.Client

	return w
}

var usable = map[string]string{v1alpha1.LabelUsable: "true"}

// step is exactly one pass.
func (w *databaseFixture) step() *v1alpha1.SQLServerDatabase {
	w.t.Helper()
	key := client.ObjectKey{Namespace: "data", Name: "orders"}

	d := &v1alpha1.SQLServerDatabase{}
	_, err := w.Reconcile(w.t.Context(), ctrl.Request{NamespacedName: key})
	if err = errors.Join(err, w.Get(w.t.Context(), key, d)); err != nil {
		w.t.Fatal(err)
	}

	return d
}

func (w *databaseFixture) reports(r ag.InitReport) *v1alpha1.SQLServerDatabase {
	w.t.Helper()
	w.m.Answer = ag.TaskAnswer{State: ag.TaskDone, Init: &r}

	return w.step()
}

func (w *databaseFixture) sentScripts() bool {
	return slices.ContainsFunc(w.m.Asked, func(t ag.Task) bool { return t.Init != nil && len(t.Init.Scripts) > 0 })
}

func failedRun(request *v1alpha1.Request) func(*v1alpha1.SQLServerDatabase) {
	return func(d *v1alpha1.SQLServerDatabase) {
		d.Status.Init = &v1alpha1.DatabaseInitStatus{ID: "run", Phase: v1alpha1.InitFailed, Replica: "demo-0"}
		if request != nil {
			d.Annotations = map[string]string{v1alpha1.AnnotationRequest: request.String()}
		}
	}
}

func TestInit_TheStatusNamesTheReplicaBeforeItGetsTheScripts(t *testing.T) {
	t.Parallel()

	w := scripted(t, usable)
	if d := w.step(); d.Status.Init.Replica != "demo-0" || len(w.m.Asked) > 0 {
		t.Fatalf("%+v, asked %+v", d.Status.Init, w.m.Asked)
	}

	w.wants(w.reports(ag.InitReport{State: ag.InitAbsent}), "False", "Initializing", "")

	if !w.sentScripts() || w.last().PersonAgreed {
		t.Errorf("asked %+v", w.m.Asked)
	}

	finished := ag.InitReport{State: ag.InitFinished, Digests: []string{"another"}}
	w.wants(w.reports(finished), "False", "Joining", "have ended")

	if d := w.reports(finished); w.m.Last().Kind != ag.TaskDatabase ||
		!w.last().SeenBefore ||
		!strings.Contains(strings.Join(d.Status.Differences, ""), "has changed") {
		t.Errorf("%+v, asked %+v", d.Status, w.m.Last())
	}
}

func TestInit_ASecretNeedsTheLabel(t *testing.T) {
	t.Parallel()
	w := scripted(t, nil)
	w.step()

	if w.wants(w.reports(ag.InitReport{State: ag.InitAbsent}), "False", "InitBlocked",
		"kubectl label secret s -n data"); w.sentScripts() {
		t.Error("the script was sent")
	}
}

func TestInit_ADatabaseThatExistsGetsADifference(t *testing.T) {
	t.Parallel()
	w := scripted(t, usable)
	w.step()
	w.reports(ag.InitReport{State: ag.InitForeign})

	if d := w.reports(ag.InitReport{State: ag.InitForeign}); w.sentScripts() ||
		len(d.Status.Differences) != 1 ||
		d.Status.Init.Phase != v1alpha1.InitSkipped {
		t.Errorf("%+v", d.Status)
	}
}

func TestInit_ACorrectedScriptIsNotBlamed(t *testing.T) {
	t.Parallel()
	w := scripted(t, usable, failedRun(nil))
	d := w.reports(ag.InitReport{
		State:   ag.InitUnfinished,
		Run:     "run",
		Started: 1,
		Digests: []string{"another"},
		Failure: &ag.InitFailure{Cause: ag.InitError, Line: 7},
	})
	w.wants(d, "False", "InitFailed", "init script 1 (as it was before it was changed) failed at line 7")
}

func TestInit_AFailedRunIsNotRepeated(t *testing.T) {
	t.Parallel()
	w := scripted(t, usable, failedRun(nil))
	d := w.reports(ag.InitReport{
		State:   ag.InitUnfinished,
		Run:     "run",
		Started: 1,
		Failure: &ag.InitFailure{Cause: ag.InitError, Line: 7, Msg: 208},
	})
	w.wants(d, "False", "InitFailed", "init script 1 (key a.sql of Secret s) failed at line 7 with Msg 208")

	if w.wants(
		w.reports(ag.InitReport{State: ag.InitAbsent}), "False", "InitFailed", "no longer has",
	); w.sentScripts() {
		t.Error("the script was sent")
	}
}

func TestInit_ARequestMustNameTheRunAndFindItUnfinished(t *testing.T) {
	t.Parallel()

	for _, x := range []struct {
		target string
		found  ag.InitState
		result string
		asked  int
	}{
		{target: "earlier", found: ag.InitAbsent, result: v1alpha1.RequestRefused, asked: 0},
		{target: "run", found: ag.InitFinished, result: v1alpha1.RequestRefused, asked: 1},
		{target: "run", found: ag.InitAbsent, result: v1alpha1.RequestDone, asked: 1},
	} {
		w := scripted(t, usable, failedRun(&v1alpha1.Request{ID: "q", Kind: v1alpha1.RequestInit, Target: x.target}))
		d := w.reports(ag.InitReport{State: x.found})
		if d.Status.LastRequest.Result != x.result ||
			len(w.m.Asked) != x.asked ||
			(d.Status.Init.ID == "q") != (x.result == v1alpha1.RequestDone) {
			t.Errorf("%+v: %+v, %+v", x, d.Status.LastRequest, d.Status.Init)
		}
	}
}

func TestInit_AnEmptyDatabaseOfTheGroupsListIsNotReady(t *testing.T) {
	t.Parallel()
	w := scripted(t, usable)
	g := &v1alpha1.SQLServerAvailabilityGroup{}

	err := w.Get(t.Context(), client.ObjectKey{Namespace: "data", Name: "demo"}, g)
	g.Spec.Databases = []v1alpha1.DatabaseSpec{{Name: "orders"}}
	if err = errors.Join(err, w.Update(t.Context(), g)); err != nil {
		t.Fatal(err)
	}

	w.step()
	empty := ag.InitReport{State: ag.InitForeign, Empty: true}
	w.reports(empty)
	w.wants(w.reports(empty), "False", "InitBlocked", "spec.databases")
	d := w.step()
	released.CheckSince(t, "0.3.0", "init scripts", func(_ *testing.T, r *released.Release) {
		if c := storedReadyCondition(d); c.Status != metav1.ConditionTrue {
			r.Broken("an empty database of spec.databases", "it is "+c.Reason)
		}
	})

	d.Status.Init.Replica = "demo-1" // a former primary that does not respond
	if err := w.Status().Update(t.Context(), d); err != nil {
		t.Fatal(err)
	}

	w.step()
	w.wants(w.reports(empty), "False", "InitBlocked", "spec.databases")
	w.reports(ag.InitReport{State: ag.InitForeign}) // a person has run the scripts
	w.wants(w.reports(ag.InitReport{State: ag.InitForeign}), "True", "AsExpected", "")
}

func TestInit_ADatabaseOnAFormerPrimaryCannotBeUsedAsItIs(t *testing.T) {
	t.Parallel()

	p := initPass{db: database("orders", failedRun(nil)), status: v1alpha1.DatabaseInitStatus{Replica: "demo-0"}}
	for primary, want := range map[string]bool{"demo-0": true, "demo-1": false} {
		p.server.Primary = primary
		if text := p.failRun("stopped").ready.Message; strings.Contains(text, "as it is") != want {
			t.Errorf("primary %s: %s", primary, text)
		}
	}
}
