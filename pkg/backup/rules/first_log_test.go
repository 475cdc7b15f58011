package rules_test

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
)

func TestNextLogBackup_FirstOfATermDoesNotWaitForACopy(t *testing.T) {
	now := time.Date(2026, time.March, 1, 12, 0, 0, 0, time.UTC)
	earlier := now.Add(-2 * time.Minute)

	nextLog, err := chain.ParseLSN("37000000050500001")
	if err != nil {
		t.Fatal(err)
	}

	withLogOf := func(epoch int64) *rules.History {
		return &rules.History{
			Full: rules.SetSummary{Start: earlier},
			Log:  rules.SetSummary{Start: earlier, Epoch: epoch},
		}
	}

	// A history has no log backup if a full or differential backup is newer.
	withFullOf := func(epoch int64) *rules.History {
		return &rules.History{Full: rules.SetSummary{Start: earlier, Epoch: epoch}}
	}

	for name, c := range map[string]struct {
		history *rules.History
		lastLog time.Time
		isDue   bool
	}{
		"the newest log is of the term before": {history: withLogOf(4), isDue: true},
		"the archive cannot be read":           {isDue: true},
		"the first log is still in the spool":  {history: withLogOf(4), lastLog: earlier},
		"the first log is in the store":        {history: withLogOf(5)},
		"the database is new in the group":     {history: withLogOf(0)},
		"the term before ended with a full":    {history: withFullOf(4), isDue: true},
		"the first full is of this term":       {history: withFullOf(5)},
	} {
		t.Run(name, func(t *testing.T) {
			db := rules.Database{History: c.history, LastLog: rules.TakenLog{At: c.lastLog}}
			db.Observe(rules.Facts{InGroup: true, NextLogBackupLSN: nextLog, SeedingEnds: true}, now.Add(-time.Minute))

			situation := rules.Situation{Now: now, Mode: backup.ModeManaged, Epoch: 5, Slots: rules.Slots{Log: now}}
			if _, isDue := db.NextLogBackup(situation); isDue != c.isDue {
				t.Errorf("the log backup is due: %t, want %t", isDue, c.isDue)
			}
		})
	}
}
