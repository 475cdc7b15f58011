package backups_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
)

func daysAgo(days int) time.Time { return midnight.AddDate(0, 0, -days) }

func between(from, until int) backup.Window {
	return backup.Window{From: daysAgo(from), Until: daysAgo(until)}
}

func momentAt(days int) backup.Window { return between(days, days) }

// namedAt returns a monthly backup in which another database has ended a minute after orders.
func namedAt(days int, problem string) backup.Named {
	return backup.Named{
		Name:      "monthly-2026-01",
		Taken:     daysAgo(days).Add(time.Minute),
		Databases: []string{"orders", "stock"},
		Problem:   problem,
	}
}

func TestWithoutNamedMoments(t *testing.T) {
	t.Parallel()

	type windows = []backup.Window

	month := backups.Retention{Start: daysAgo(30)}
	unknown := backups.UnknownRetention(midnight)

	type shown struct{ Windows, Gaps windows }

	for name, c := range map[string]struct {
		windows   windows
		recreated backup.DatabaseTimeline
		named     []backup.Named
		retention backups.Retention
		want      shown
	}{
		"expired logs leave no hole, even after a damaged backup": {
			windows:   windows{momentAt(90), momentAt(60), between(31, 0)},
			named:     []backup.Named{namedAt(90, "a file of stock is missing"), namedAt(60, "")},
			retention: month,
			want:      shown{Windows: windows{between(31, 0)}},
		},
		"a hole within the retention stays": {
			windows:   windows{momentAt(9), between(2, 0)},
			named:     []backup.Named{namedAt(9, "")},
			retention: month,
			want:      shown{Windows: windows{momentAt(9), between(2, 0)}},
		},
		"a hole that reaches into the retention stays": {
			windows:   windows{momentAt(60), momentAt(33), between(26, 0)},
			named:     []backup.Named{namedAt(60, ""), namedAt(33, "")},
			retention: month,
			want:      shown{Windows: windows{momentAt(33), between(26, 0)}},
		},
		"an unknown retention leaves a gap": {
			windows:   windows{momentAt(40), momentAt(9), between(2, 0)},
			named:     []backup.Named{namedAt(40, ""), namedAt(9, "")},
			retention: unknown,
			want:      shown{Windows: windows{between(2, 0)}, Gaps: windows{between(9, 2)}},
		},
		"an unknown retention includes what follows an ordinary backup": {
			windows:   windows{momentAt(9), momentAt(8), momentAt(7)},
			named:     []backup.Named{namedAt(8, "")},
			retention: unknown,
			want:      shown{Windows: windows{momentAt(9), momentAt(8), momentAt(7)}},
		},
		"the newest backup stays, however old": {
			windows:   windows{momentAt(41), momentAt(40)},
			named:     []backup.Named{namedAt(40, "")},
			retention: month,
			want:      shown{Windows: windows{momentAt(41), momentAt(40)}},
		},
		"a lost named backup hides no other": {
			windows:   windows{momentAt(41)},
			named:     []backup.Named{namedAt(40, "a file is missing")},
			retention: month,
			want:      shown{Windows: windows{momentAt(41)}},
		},
		"a backup of a recreated database hides no other": {
			windows:   windows{momentAt(41)},
			recreated: backup.DatabaseTimeline{Name: "orders", Windows: windows{between(40, 0)}},
			named:     []backup.Named{namedAt(35, "")},
			retention: month,
			want:      shown{Windows: windows{momentAt(41)}},
		},
		"an unlisted named backup hides no other": {
			windows:   windows{momentAt(41)},
			recreated: backup.DatabaseTimeline{Name: "orders", ListedFrom: daysAgo(5), Windows: windows{between(5, 0)}},
			named:     []backup.Named{namedAt(35, "")},
			retention: month,
			want:      shown{Windows: windows{momentAt(41)}},
		},
	} {
		orders := backup.DatabaseTimeline{Name: "orders", Windows: c.windows}
		listing := backup.Listing{Named: c.named}
		listing.Databases = []backup.DatabaseTimeline{orders, c.recreated}

		got := backups.WithoutNamedMoments(listing, orders, c.retention)
		if diff := cmp.Diff(c.want, shown{Windows: got.Windows, Gaps: got.Gaps}); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestRetention_IsUncertainAfterARecentHibernation(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		step            v1alpha1.HibernationStep
		since           time.Time
		mayStartEarlier bool
	}{
		"woken long ago":  {step: v1alpha1.HibernationAwake, since: daysAgo(31)},
		"woken recently":  {step: v1alpha1.HibernationAwake, since: daysAgo(29), mayStartEarlier: true},
		"asleep for long": {step: v1alpha1.HibernationAsleep, since: daysAgo(31), mayStartEarlier: true},
	} {
		instance := &v1alpha1.SQLServerInstance{}
		instance.Spec.Backup = &v1alpha1.BackupSpec{Mode: v1alpha1.BackupManaged}
		instance.Status.Hibernation = &v1alpha1.HibernationStatus{Step: c.step, Since: metav1.NewTime(c.since)}

		want := backups.Retention{Start: daysAgo(30), MayStartEarlier: c.mayStartEarlier}
		if diff := cmp.Diff(want, backups.OfServer(instance).Retention(midnight)); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}
