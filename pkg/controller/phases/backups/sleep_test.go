package backups

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

func TestSleepToExcuse(t *testing.T) {
	t.Parallel()

	ago := func(days int) *metav1.Time {
		return new(metav1.NewTime(now.Add(-time.Duration(days) * 24 * time.Hour)))
	}
	slept := func(from, until int) backup.Sleep { return backup.Sleep{From: ago(from).Time, Until: ago(until).Time} }
	lastNight := &v1alpha1.HibernationStatus{BackedUpAt: ago(1), WokenAt: ago(0)}

	for name, c := range map[string]struct {
		hibernation     *v1alpha1.HibernationStatus
		delivered, want backup.Sleep
	}{
		"never hibernated": {},
		"woken":            {hibernation: lastNight, want: slept(1, 0)},
		"without last log backups": {
			hibernation: &v1alpha1.HibernationStatus{StoppedAt: ago(5), WokenAt: ago(0)},
			want:        slept(5, 0),
		},
		"a longer one still counts": {hibernation: lastNight, delivered: slept(400, 29), want: slept(400, 29)},
		"a longer one has expired":  {hibernation: lastNight, delivered: slept(400, 30), want: slept(1, 0)},
		"the next one has begun": {
			hibernation: &v1alpha1.HibernationStatus{BackedUpAt: ago(0), WokenAt: ago(2)},
			delivered:   slept(9, 2),
			want:        slept(9, 2),
		},
	} {
		status := server.Status{Hibernation: c.hibernation}

		got := sleepToExcuse(status, &backup.Policy{RetentionDays: 30, Sleep: c.delivered}, now)
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestTheMetricHasNoValueDuringAHibernation(t *testing.T) {
	t.Parallel()

	for _, step := range []v1alpha1.HibernationStep{v1alpha1.HibernationAsleep, v1alpha1.HibernationWaking} {
		f := backedUp()
		f.View = View{}
		f.server.Group.Status.Hibernation = &v1alpha1.HibernationStatus{Step: step}

		if failing := f.healthReport().Failing; failing != nil {
			t.Errorf("%s: failing is %t", step, *failing)
		}
	}
}
