//go:build linux

package simulation

import (
	"log/slog"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
)

func TestTheHoleOfALostFirstLogBeginsAtTheDateOfItsTerm(t *testing.T) {
	t.Parallel()

	at := func(second int64) time.Time { return time.Unix(second, 0) }
	lost := hole{database: database, at: at(65), cause: lostLog}
	rewritten := []chain.Term{{Epoch: 2, Since: at(62)}}

	for name, test := range map[string]struct {
		dateInManifest, firstRefused time.Time
		isExcused                    bool
	}{
		"from the date in the manifest": {at(58), at(58), true},
		"from before that date":         {at(58), at(57), false},
		"without an earlier date":       {at(62), at(58), false},
		"dated back too far":            {at(30), at(58), false},
	} {
		sets := []chain.Set{
			{Database: database, Kind: chain.Log, Epoch: 1, TermSince: at(50), End: at(60)},
			{
				Database: database, Kind: chain.Full, Epoch: 2, TermSince: test.dateInManifest,
				Start: at(90), Finish: at(91),
			},
		}

		window := new(backups).windowOfHole(lost, sets, rewritten)
		if got := windowsCover([]backup.Window{window}, test.firstRefused); got != test.isExcused {
			t.Errorf("a gap %s: excused is %t, want %t", name, got, test.isExcused)
		}
	}
}

func TestOnlyABackupThatAHoleHasCausedMayHaveClosedIt(t *testing.T) {
	t.Parallel()

	for cause, want := range map[rules.Why]bool{rules.Hole: true, rules.Scheduled: false} {
		n := &node{manager: &manager{}}
		sets := []chain.Set{{Kind: chain.Full}, {Kind: chain.Full, Run: n.runNonce()}}

		started := slog.Record{}
		started.Add("database", database, "why", cause.String())
		n.manager.noteHoleBackup(started)

		if got := n.mayHaveClosedHole(database, sets); got != want {
			t.Errorf("a full backup with the cause %q may have closed a hole: %t", cause, got)
		}
	}
}
