package restoretest

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func (w *world) enterHibernationStep(step v1alpha1.HibernationStep) {
	w.edit(func(g *sqlGroup) {
		g.Status.Hibernation = &v1alpha1.HibernationStatus{Step: step}
		if step == v1alpha1.HibernationAwake {
			g.Status.Hibernation.WokenAt = new(metav1.NewTime(w.clock.Now()))
		}
	})
}

func TestPass_AHibernationSkipsTheRunningTest(t *testing.T) {
	t.Parallel()

	w := newWorld(t)
	w.request()
	w.after(0)
	w.enterHibernationStep(v1alpha1.HibernationStopping)

	w.wantEnd(w.after(time.Second), v1alpha1.RestoreTestSkipped, "was hibernated")
}

func TestPass_NoTestIsOverdueBecauseOfAHibernation(t *testing.T) {
	t.Parallel()

	w := newWorld(t)
	w.after(0)
	w.enterHibernationStep(v1alpha1.HibernationAsleep)

	asleep := w.after(365 * day)
	if !strings.Contains(asleep.Waiting, "woken") {
		t.Errorf("asleep, the test waits with %q", asleep.Waiting)
	}

	if asleep.Unproven != "" {
		t.Errorf("asleep: %s", asleep.Unproven)
	}

	w.enterHibernationStep(v1alpha1.HibernationAwake)

	awake := w.after(time.Minute)
	if awake.Current == nil {
		t.Error("the missed test does not begin after waking")
	}

	if awake.Unproven != "" {
		t.Errorf("after waking: %s", awake.Unproven)
	}

	if period := w.gauge("mssql_restore_test_period_seconds"); len(period) > 0 {
		t.Errorf("the alert compares the last success with %v", period)
	}

	if w.after(catchUpGracePeriod).Unproven == "" {
		t.Error("the backups count as proven without a test")
	}
}
