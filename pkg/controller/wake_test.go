package controller

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/scheduler"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/idle"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// ofAllGroups reports whether a metric describes no single resource.
func ofAllGroups(f *dto.MetricFamily) bool { return len(f.GetMetric()[0].GetLabel()) == 0 }

// restingEngine lets a group rest for an hour, unless it refuses rest.
type restingEngine struct {
	fakeEngine
	refusesRest bool
	pacer       *scheduler.Scheduler
	glancing    atomic.Bool
	// rests counts the passes that have finished the work on the group's objects and found its status current.
	rests atomic.Int32
}

func (e *restingEngine) AfterPass(*agops.Report) idle.Verdict {
	e.rests.Add(1)

	if e.refusesRest {
		return idle.Verdict{Why: "the test counts passes"}
	}

	e.glancing.Store(true)

	return idle.Verdict{IdleFor: time.Hour}
}

func (e *restingEngine) Stop(ag.Key) { e.glancing.Store(false) }

func TestARestingGroupGetsAPassAtOnceWhenItIsWoken(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.running(t, ns, "")
	patchStatus := func(text string) {
		if err := a.cli.Status().Patch(
			t.Context(), a.group(t, ns, "shop"), client.RawPatch(types.MergePatchType, []byte(text)),
		); err != nil {
			t.Fatal(err)
		}
	}

	g := a.group(t, ns, "shop")
	for i := range g.Status.Conditions { // it has been quiet for longer than this test can take
		g.Status.Conditions[i].LastTransitionTime = metav1.NewTime(time.Now().Add(-24 * time.Hour))
	}

	if err := a.cli.Status().Update(t.Context(), g); err != nil {
		t.Fatal(err)
	}

	engine := &restingEngine{
		fakeEngine: fakeEngine{answer: func(ag.Key) (agops.Report, error) { return healthyReport("shop-0"), nil }},
	}
	startController(t, a.cfg, Options{Namespaces: []string{ns}}, engine)
	rests := func(what string, after int) {
		t.Helper()
		eventually(t, what, func(context.Context) (bool, string) {
			return engine.count(ns, "shop") > after && engine.glancing.Load(), fmt.Sprintf(
				"%d passes, status %+v", engine.count(ns, "shop"), a.group(t, ns, "shop").Status,
			)
		})
	}
	rests("the first rest", 0)

	for what, wake := range map[string]func(){
		"a glance":       func() { engine.pacer.Wake(ag.Key{Namespace: ns, Name: "shop"}, idle.Changed) },
		"a wrong status": func() { patchStatus(`{"status":{"readyReplicas":"0/3"}}`) },
		"a node":         func() { a.nodeStatus(t, a.pod(t, ns, "shop-0").Spec.NodeName, "boot-1", false) },
	} {
		before := engine.count(ns, "shop")
		wake()
		rests("a pass after "+what, before)
	}

	eventually(t, "the status is corrected", func(context.Context) (bool, string) {
		ready := a.group(t, ns, "shop").Status.ReadyReplicas
		return ready == "3/3", ready
	})
	// Passes are not counted, because a busy machine needs more of them before each rest.
	if n := engine.rests.Load(); n > 12 {
		t.Errorf("the group began to rest %d times", n)
	}

	if err := a.cli.Delete(t.Context(), &v1alpha1.SQLServerAvailabilityGroup{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "shop"},
	}); err != nil {
		t.Fatal(err)
	}

	eventually(t, "the glances end with the group", func(context.Context) (bool, string) {
		return !engine.glancing.Load(), ""
	})
}
