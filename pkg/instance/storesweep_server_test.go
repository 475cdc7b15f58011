//go:build linux && !race

package instance

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// This file harms the store of a group that still runs.

// concernsRunningServer chooses the harms for which the history is lived again, which takes seconds each time. They are
// those to the newest object of a kind, and the flipped bits in older backups. One database stands for all.
func (h storeHarm) concernsRunningServer() bool {
	isNewest := strings.Contains(h.title, "/newest/")
	if h.backupID() == "" {
		return isNewest && h.archiveID() == newerArchive
	}

	isOfFirstDatabase := h.archiveID() == newerArchive && strings.Contains(h.Key, "/"+firstDatabase+"-")

	return isOfFirstDatabase && h.member == "" && (isNewest || h.how == harmFlipped)
}

// runningCase is a harm to the store of a running group.
type runningCase struct {
	sweepCase
	group *sweptGroup
	// whole is what the object was before the harm.
	whole    []byte
	harmedAt time.Time
}

func sweepRunningServer(t *testing.T, title string) {
	t.Helper()

	g := liveSweptHistory(t)
	harm := findHarm(t, listHarms(t, g.store), title)

	c := runningCase{
		sweepCase: sweepCase{T: t, sweptHistory: &g.history, harm: harm, harmed: g.store},
		group:     g,
		harmedAt:  time.Now(),
	}
	c.whole, _ = g.store.Peek(c.harm.Key)
	row, isNeededByRow := c.findRowThatNeedsHarmed()
	c.harm.apply(g.store)

	// Only a restore finds a flipped bit in a backup.
	isFound := isNeededByRow && c.harm.how == harmFlipped
	if isFound {
		server := sweepServer{databaseGroup: g.databaseGroup, replica: g.primary}
		source := backup.Source{Database: row.database, At: row.at}
		c.judge("the restore that meets it", server.restoreBeside(newerArchive, source, row.at))

		c.checkDamageIsShared("after a restore has met it")
		g.restartManagers()
		c.checkDamageIsShared("after a restart")
	}

	// A new process must get past the damage that it meets at its start.
	if c.harm.backupID() == "" && c.harm.how == harmFlipped {
		g.restartManagers()
	}

	if c.harm.how != harmFlipped || isFound {
		c.checkStatus()
	}

	c.checkRepair()

	if isFound {
		c.checkRetentionOfCopy()
		c.checkDamageIsForgotten(row)
	}
}

func (c runningCase) usesHarmed(plan archive.Plan) bool {
	return slices.ContainsFunc(plan.Steps, func(step chain.Step) bool { return step.Set.ID == c.harm.backupID() })
}

func (c runningCase) findRowThatNeedsHarmed() (ledgerEntry, bool) {
	for _, row := range c.ledger.rowsBetween(c.spanOf(newerArchive)) {
		if plan, _ := planRow(c.Context(), c.harmed, newerArchive, row); c.usesHarmed(plan) {
			return row, true
		}
	}

	return ledgerEntry{}, false
}

// restartManagers replaces each manager with one that knows only what is on its volume and in the store.
func (g *sweptGroup) restartManagers() {
	g.stop()

	for i, old := range g.managers {
		g.managers[i] = assembleManager(old.Server, old.stateFile, initialLeaseState(old.Server, old.stateFile),
			externalDeps{
				api:          old.api,
				spool:        old.site.Ports,
				objectLister: objectLister{peers: managerPeers{g: g.databaseGroup}, asker: old.Identity.Pod},
			})
	}

	g.startLoops()
	g.awaitSummary("the restart", func(*backup.Summary) bool { return true })
}

// checkDamageIsShared requires that no plan, no list and no status counts on the harmed backup.
func (c runningCase) checkDamageIsShared(when string) {
	time.Sleep(time.Minute)

	offer := listOffer(c.Context(), c.harmed, newerArchive)
	status := c.group.manager().backups.Summary()

	for _, row := range c.ledger.rowsBetween(c.spanOf(newerArchive)) {
		plan, err := planRow(c.Context(), c.harmed, newerArchive, row)
		isInStatus := !status.From.IsZero() && !row.at.Before(status.From) && !row.at.After(status.Until)

		var reader string

		switch {
		case c.usesHarmed(plan):
			reader = "a plan"
		case err != nil && offer.hasMoment(row):
			reader = "backup list"
		case err != nil && isInStatus:
			reader = "the status"
		default:
			continue
		}

		c.report(ruleNotShared, "%s, %s offers %s at %s", when, reader, row.database, row.at)

		return
	}
}

// checkStatus requires that, after the periodic check of an idle server, a restore to both ends of each time in the
// status has exactly the rows of that time, and that the store has all that the status calls saved.
func (c runningCase) checkStatus() {
	const periodicCheck = 15 * time.Minute

	time.Sleep(periodicCheck - time.Since(c.harmedAt))

	server := sweepServer{databaseGroup: c.group.databaseGroup, replica: c.group.primary}

	for _, claim := range c.group.manager().backups.Restorable() {
		if claim.SavedUntil.IsZero() {
			continue
		}

		// The store alone must have the rows until SavedUntil. With the live log, the end is now.
		wantedAt := map[time.Time]time.Time{claim.From: claim.From, claim.Until: claim.Latest()}
		if claim.LiveLog {
			wantedAt[time.Now().Truncate(time.Millisecond)] = time.Now()
		}

		for _, at := range slices.SortedFunc(maps.Keys(wantedAt), time.Time.Compare) {
			outcome := server.restoreBeside(newerArchive, backup.Source{Database: claim.Database, At: at}, wantedAt[at])
			if rule, how := outcome.judge(c.ledger, storeHarm{}); rule != "" || outcome.hasFailed {
				c.report(ruleOffered, "the status offers %+v, and at %s: %s %s\n%s%s",
					claim, at, rule, how, outcome.shownBefore, outcome.shownAfter)
			}
		}
	}
}

// checkRepair requires that the harm no longer matters within an hour: a recovery then brings back everything.
func (c runningCase) checkRepair() {
	if !pollUntil(time.Hour-time.Since(c.harmedAt), func() bool { return c.findUnrepaired() == "" }) {
		c.report(ruleNotRepaired, "%s\nstatus: %s", c.findUnrepaired(), asShown(c.group.manager().backups.Summary()))
		return
	}

	afterRepair := c.sweepCase
	afterRepair.harm = storeHarm{}
	afterRepair.recovery()
}

func (c runningCase) findUnrepaired() string {
	for _, name := range c.group.databases {
		rows := c.ledger.rowsBetween(c.switchedAt, c.endedAt)
		rows = slices.DeleteFunc(rows, func(row ledgerEntry) bool { return row.database != name })

		plan, err := planRow(c.Context(), c.harmed, newerArchive, ledgerEntry{database: name})
		if err != nil || c.usesHarmed(plan) || plan.Until.Before(rows[len(rows)-1].at) {
			return fmt.Sprintf("the latest moment of %s cannot be restored: until %s, %v", name, plan.Until, err)
		}
	}

	// The document of a named backup is, like a backup, the only record of its moment.
	isNamedBackup := strings.Contains(c.harm.Key, "/named/") && strings.HasSuffix(c.harm.Key, ".json")
	if c.harm.backupID() != "" || isNamedBackup || c.isWrittenAgain() {
		return ""
	}

	return "the object was not written again"
}

// isWrittenAgain reports whether the object is whole, or another one of its kind has followed it.
func (c runningCase) isWrittenAgain() bool {
	if content, err := c.harmed.Get(c.Context(), c.harm.Key, 1<<20); err == nil && bytes.Equal(content, c.whole) {
		return true
	}

	for object, err := range c.harmed.List(c.Context(), store.Query{StartAfter: c.harm.Key}) {
		if c.must(err); kindOfKey(object.Key) == kindOfKey(c.harm.Key) && object.Modified.After(c.harmedAt) {
			return true
		}
	}

	return false
}

// checkRetentionOfCopy holds the retention to the damage that the server has found.
func (c runningCase) checkRetentionOfCopy() {
	copied := c.sweepCase
	copied.harmed = c.harmed.Clone()
	copied.checkRetention(c.harm.backupID())
}

func (c runningCase) checkDamageIsForgotten(row ledgerEntry) {
	c.harmed.Poke(c.harm.Key, c.whole)

	var remains string

	isForgotten := pollUntil(time.Hour, func() bool {
		plan, err := planRow(c.Context(), c.harmed, newerArchive, row)
		offer := listOffer(c.Context(), c.harmed, newerArchive)
		remains = fmt.Sprint(err, plan.Problems, offer.shown, asShown(c.group.manager().backups.Summary()))

		return err == nil && offer.hasMoment(row) && !c.harm.isNamedIn(remains)
	})
	if !isForgotten {
		c.report(ruleNotForgotten, "%s", remains)
	}
}
