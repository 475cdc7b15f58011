package rules

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestWhyNoLastBackup_OnlyAnOnlineDatabaseIsReady(t *testing.T) {
	t.Parallel()

	states := []string{"in STANDBY", "not open", "not ONLINE"}
	for _, state := range ag.DatabaseStates {
		if state != ag.DatabaseOnline && state != "" {
			states = append(states, string(state))
		}
	}

	database := Database{Facts: Facts{Name: "orders", Simple: true}}
	if unready := database.WhyNoLastBackup(Situation{}); unready != nil {
		t.Errorf("an online database is not ready: %+v", unready)
	}

	for _, state := range states {
		database.State = state

		if database.WhyNoLastBackup(Situation{}) == nil {
			t.Errorf("a database that is %s is ready", state)
		}
	}
}

func TestWhyNoLastBackup_TheNextLogMustContinueTheStore(t *testing.T) {
	t.Parallel()

	now := time.Date(2026, 5, 6, 7, 0, 0, 0, time.UTC)
	at := func(position uint32) chain.LSN { return chain.NewLSN(1, position, 1) }
	takeLog := func(d *Database, first, last uint32) {
		d.RecordBackup(Choice{Kind: chain.Log}, chain.Set{Start: now, FirstLSN: at(first), LastLSN: at(last)}, at(last))
	}
	forceFailover := func(_ *Database, s *Situation) { s.LastForcedTerm = &chain.Term{Epoch: 2} }

	// The store has a full backup that ends at 10, and log backups up to 20.
	for name, c := range map[string]struct {
		nextLog uint32
		change  func(*Database, *Situation)
		isReady bool
	}{
		"after the newest log backup":           {nextLog: 20, isReady: true},
		"after a log backup that is not stored": {nextLog: 30},
		"after a restore by hand":               {nextLog: 15},
		"after the first full backup": {
			nextLog: 8,
			change:  func(d *Database, _ *Situation) { d.History.Log = SetSummary{} },
			isReady: true,
		},
		"after two own log backups that are on their way": {
			nextLog: 40,
			change:  func(d *Database, _ *Situation) { takeLog(d, 20, 30); takeLog(d, 30, 40) },
			isReady: true,
		},
		"with facts from before the newest log backup": {
			nextLog: 15,
			change:  func(d *Database, _ *Situation) { takeLog(d, 15, 20) },
			isReady: true,
		},
		"after an own log backup that follows a foreign one": {
			nextLog: 40,
			change:  func(d *Database, _ *Situation) { takeLog(d, 30, 40) },
		},
		"after a damaged log backup": {
			nextLog: 20,
			change:  func(d *Database, _ *Situation) { d.History.Log.Damaged = true },
		},
		"behind a hole": {nextLog: 20, change: func(d *Database, _ *Situation) { d.History.Hole = &chain.Hole{} }},
		"after a data backup that follows a foreign log backup": {
			nextLog: 30,
			change:  func(d *Database, _ *Situation) { d.History.Differential = SetSummary{Start: now, Last: at(35)} },
			isReady: true,
		},
		"after a forced failover": {nextLog: 20, change: forceFailover},
		"after a forced failover and a data backup below the abandoned log": {
			nextLog: 15,
			change: func(d *Database, s *Situation) {
				forceFailover(d, s)
				d.History.Differential = SetSummary{Start: now, Last: at(17), Epoch: 2}
			},
			isReady: true,
		},
		"after a replacement": {
			nextLog: 20,
			change:  func(d *Database, _ *Situation) { d.RestoredAt = now.Add(-time.Second) },
		},
	} {
		situation := Situation{Now: now}
		database := &Database{
			Facts: Facts{Name: "orders", InGroup: true, NextLogBackupLSN: at(c.nextLog)},
			History: &History{
				Full: SetSummary{Start: now.Add(-time.Hour), Last: at(10), Epoch: 1},
				Log:  SetSummary{Start: now.Add(-time.Minute), Last: at(20), Epoch: 1},
			},
		}

		if c.change != nil {
			c.change(database, &situation)
		}

		if unready := database.WhyNoLastBackup(situation); (unready == nil) != c.isReady {
			t.Errorf("%s: %+v", name, unready)
		}
	}
}
