package status

import (
	"fmt"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestIntegrity_NamesWhatNeitherCheckCovers(t *testing.T) {
	t.Parallel()
	at := metav1.NewTime(time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC))

	m := ag.ManagerStatus{
		Reach: ag.ReachOK,
		Backups: &ag.BackupHistory{
			Databases: []ag.DatabaseIdentity{{Name: "checked"}, {Name: "proven"}, {Name: "failed"}, {Name: "never"}},
			Checked:   map[string]time.Time{"checked": at.Time},
		},
	}
	tests := &v1alpha1.RestoreTestStatus{
		Databases: []v1alpha1.ProvenDatabase{
			{Name: "proven", ProvenAt: &at},
			{Name: "failed", ProvenAt: &at, Failure: "8928"},
		},
	}
	for days, want := range map[int]string{
		13: "{2 [failed never] false}",
		15: "{4 [checked proven failed never] false}",
	} {
		s := integrityStatus(nil, m, tests, at.AddDate(0, 0, days))
		if fmt.Sprint(*s) != want {
			t.Errorf("after %d days: %v", days, s)
		}
	}
}

func TestIntegrity_IsUnknownWhileThePrimaryDoesNotReport(t *testing.T) {
	t.Parallel()
	now := time.Unix(0, 0)

	was := &v1alpha1.IntegrityStatus{UncheckedCount: 1, Unchecked: []string{"hr"}}
	unreadable := ag.ManagerStatus{Reach: ag.ReachOK, Backups: &ag.BackupHistory{Problem: "timeout"}}
	for _, m := range []ag.ManagerStatus{{}, {Reach: ag.ReachOK}, unreadable} {
		if s := integrityStatus(was, m, nil, now); fmt.Sprint(*s) != "{1 [hr] true}" || was.Unknown {
			t.Errorf("%+v: %v", m, s)
		}
	}

	if s := integrityStatus(nil, unreadable, nil, now); s == nil ||
		!s.Unknown ||
		integrityStatus(nil, ag.ManagerStatus{}, nil, now) != nil {
		t.Errorf("without an earlier status: %v", s)
	}

	if s := integrityStatus(&v1alpha1.IntegrityStatus{Unknown: true}, ag.ManagerStatus{
		Reach:   ag.ReachOK,
		Backups: &ag.BackupHistory{Databases: []ag.DatabaseIdentity{{Name: "hr"}}},
	}, nil, now); s.Unknown {
		t.Error("a report does not end it")
	}
}

// The history is read once a minute, so it can be older than the databases of a recovery.
func TestIntegrity_IsUnknownWhileTheHistoryLacksDatabases(t *testing.T) {
	t.Parallel()
	f := fullyCheckedGroupFacts()
	p := f.Report.Snapshot.Find(f.Holder())

	checked := &ag.BackupHistory{
		Databases: []ag.DatabaseIdentity{{Name: "hr"}},
		Checked:   map[string]time.Time{"hr": f.Now},
	}
	restored := func(ago time.Duration) *v1alpha1.ServerRestoreStatus {
		return &v1alpha1.ServerRestoreStatus{
			CompletedAt: new(metav1.NewTime(f.Now.Add(-ago))),
			Databases:   []v1alpha1.RestoredDatabase{{Name: "hr"}, {Name: "crm"}},
		}
	}
	for name, c := range map[string]struct {
		history *ag.BackupHistory
		seen    []ag.UserDatabase
		restore *v1alpha1.ServerRestoreStatus
		unknown bool
	}{
		"no database": {history: &ag.BackupHistory{}, seen: nil, restore: nil, unknown: true},
		"all of them": {
			history: checked,
			seen:    []ag.UserDatabase{{Name: "hr"}},
			restore: nil,
			unknown: false,
		},
		"the server has another": {
			history: checked,
			seen:    []ag.UserDatabase{{Name: "crm"}, {Name: "hr"}},
			restore: nil,
			unknown: true,
		},
		"one was just restored": {history: checked, seen: nil, restore: restored(time.Minute), unknown: true},
		"that one was dropped":  {history: checked, seen: nil, restore: restored(time.Hour), unknown: false},
	} {
		p.Manager.Reach = ag.ReachOK
		p.Manager.Backups = c.history

		p.Local.UserDatabases = c.seen
		s := &v1alpha1.SQLServerAvailabilityGroupStatus{Restore: c.restore}
		if fillGroupStatus(f, s); s.Integrity.Unknown != c.unknown {
			t.Errorf("%s: got %+v", name, s.Integrity)
		}
	}
}
