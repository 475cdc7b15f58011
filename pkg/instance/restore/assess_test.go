//go:build linux

package restore

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive/archivetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// archiveWithOneFull returns an archive whose only set is a full backup that has taken a minute.
func archiveWithOneFull(t *testing.T) (*archive.Archive, chain.Set) {
	t.Helper()

	shape := archivetest.Month(time.Date(2026, time.March, 1, 0, 0, 0, 0, time.UTC))
	memory := storetest.New()

	a, err := archive.Create(t.Context(), memory, archive.Info{ID: shape.ID, Name: "demo"})
	if err != nil {
		t.Fatal(err)
	}

	var full chain.Set
	for full = range shape.Sets(0) {
		if full.Kind == chain.Full {
			break
		}
	}

	full.End = full.Start
	full.Finish = full.Start.Add(time.Minute)

	if _, err := archivetest.Put(t.Context(), memory, a, full); err != nil {
		t.Fatal(err)
	}

	return a, full
}

func TestChoose_TakesALogBackupIfThatMakesTheEndOfAFullBackupExact(t *testing.T) {
	t.Parallel()

	backups, full := archiveWithOneFull(t)
	source := backup.Source{Database: full.Database, At: full.Finish}

	for name, c := range map[string]struct {
		change   func(*assessment)
		logFirst bool
	}{
		"it runs":                {change: func(*assessment) {}, logFirst: true},
		"it is gone":             {change: func(a *assessment) { a.liveDatabase = nil }},
		"it has simple recovery": {change: func(a *assessment) { a.liveDatabase.isSimple = true }},
		"it is another one":      {change: func(a *assessment) { a.liveDatabase.family = "another" }},
		"it is excluded":         {change: func(a *assessment) { a.backups.policy.Excluded = []string{full.Database} }},
	} {
		a := &assessment{
			RestorePlan:  backup.RestorePlan{Now: full.Finish.Add(time.Hour)},
			backups:      &archivedBackups{source: source, archive: backups, policy: &backup.Policy{}},
			liveDatabase: &database{name: full.Database, family: full.Family, state: ag.DatabaseOnline},
		}
		c.change(a)

		a.chooseSteps(t.Context(), source)

		if len(a.Obstacles) > 0 {
			t.Fatalf("%s: %+v", name, a.Obstacles)
		}

		if a.LogFirst != c.logFirst {
			t.Errorf("%s: a log backup is taken first: %t", name, a.LogFirst)
		}
	}
}

func TestChoose_WarnsOfCommitsDuringTheLastBackupUnlessALogBackupWillAddThem(t *testing.T) {
	t.Parallel()

	backups, full := archiveWithOneFull(t)
	running := &database{name: full.Database, family: full.Family, state: ag.DatabaseOnline}

	for name, c := range map[string]struct {
		live  *database
		at    time.Time
		warns bool
	}{
		"the latest moment of a database that is gone": {warns: true},
		"the present":                {live: running},
		"a moment after the archive": {live: running, at: full.Finish.Add(time.Minute)},
	} {
		source := backup.Source{Database: full.Database, At: c.at}
		a := &assessment{
			RestorePlan:  backup.RestorePlan{Now: full.Finish.Add(time.Hour)},
			backups:      &archivedBackups{source: source, archive: backups, policy: &backup.Policy{}},
			liveDatabase: c.live,
		}

		a.chooseSteps(t.Context(), source)

		if len(a.Obstacles) > 0 || slices.ContainsFunc(a.Notes, chain.IsUnprovenNote) != c.warns {
			t.Errorf("%s: the notes are %q, and the obstacles %+v", name, a.Notes, a.Obstacles)
		}
	}
}

func TestChoose_NamesWaysOnIfTwoReplicasHadTheDatabase(t *testing.T) {
	t.Parallel()

	_, full := archiveWithOneFull(t)
	memory := storetest.New()

	backups, err := archive.Create(t.Context(), memory, archive.Info{ID: "demo-abc123"})
	if err != nil {
		t.Fatal(err)
	}

	for _, replica := range []string{"demo-0", "demo-1"} {
		full.ID = archive.NewSetID()
		full.Server = replica
		full.End = full.End.Add(time.Hour)
		full.Finish = full.End

		if _, err := archivetest.Put(t.Context(), memory, backups, full); err != nil {
			t.Fatal(err)
		}
	}

	obstaclesAt := func(at time.Time) []backup.Obstacle {
		source := backup.Source{Database: full.Database, At: at}
		a := &assessment{
			RestorePlan: backup.RestorePlan{Now: full.Finish.Add(time.Hour)},
			backups:     &archivedBackups{source: source, archive: backups, policy: &backup.Policy{}},
		}
		a.chooseSteps(t.Context(), source)

		return a.Obstacles
	}

	if got := obstaclesAt(time.Time{}); len(got) != 1 || !strings.Contains(got[0].Remedy, "--replica") {
		t.Errorf("the latest moment has the obstacles %+v", got)
	}

	if got := obstaclesAt(full.Finish.Add(-time.Hour)); len(got) > 0 {
		t.Errorf("a moment before the second database has the obstacles %+v", got)
	}
}

func TestChoose_RefusesAMomentThatTheNextLogBackupCannotCover(t *testing.T) {
	t.Parallel()

	hour := func(n int) time.Time { return time.Date(2026, time.March, 1, n, 0, 0, 0, time.UTC) }
	memory := storetest.New()

	backups, err := archive.Create(t.Context(), memory, archive.Info{ID: "demo-abc123"})
	if err != nil {
		t.Fatal(err)
	}

	// A is the primary, B from hour 4, and A again from hour 8 with the copy that it had.
	terms := []chain.Term{
		{Epoch: 1, Replica: "A", Since: hour(0)},
		{Epoch: 2, Replica: "B", Since: hour(4), Forced: true, PreviousEpoch: 1},
		{Epoch: 3, Replica: "A", Since: hour(8), Forced: true},
	}
	for _, term := range terms {
		if err := backups.PutTerm(t.Context(), term); err != nil {
			t.Fatal(err)
		}
	}

	for i, at := range []int{1, 5, 10} {
		lsn := chain.NewLSN(1, uint32(at), 1)

		full := chain.Set{
			ID:        archive.NewSetID(),
			SetGUID:   archive.NewSetID(),
			Kind:      chain.Full,
			Database:  "orders",
			Family:    "a",
			FirstLSN:  lsn,
			LastLSN:   lsn,
			FirstFork: "a",
			LastFork:  "a",
			End:       hour(at),
			Finish:    hour(at),
			Epoch:     terms[i].Epoch,
			TermSince: terms[i].Since,
			Replica:   terms[i].Replica,
		}
		if _, err := archivetest.Put(t.Context(), memory, backups, full); err != nil {
			t.Fatal(err)
		}
	}

	for at, refused := range map[int]bool{6: true, 11: false} {
		source := backup.Source{Database: "orders", At: hour(at)}
		a := &assessment{
			RestorePlan:  backup.RestorePlan{Now: hour(12)},
			backups:      &archivedBackups{source: source, archive: backups, policy: &backup.Policy{}},
			liveDatabase: &database{name: "orders", family: "a", state: ag.DatabaseOnline},
		}

		a.chooseSteps(t.Context(), source)

		if a.hasObstacle(backup.ObstacleTime) != refused {
			t.Errorf("hour %d: the obstacles are %+v", at, a.Obstacles)
		}
	}
}
