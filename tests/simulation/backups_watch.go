//go:build linux

package simulation

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
)

// This file checks what the instance managers say about backups while the group runs. Everything here runs with mu
// held, unless it says so.

// catchUpWithin is how long after the faults the archive may lag: the pause after an outage of the store, the wait for
// other replicas' files, a data backup and a log backup.
const catchUpWithin = rules.LongestPause + rules.HoleGracePeriod + 2*time.Minute

// watchClaims checks that the store, as it is now, reaches each moment that the primary calls restorable.
func (b *backups) watchClaims() {
	if b.cluster.clients.dead {
		return
	}

	if b.checkedClaims == nil {
		b.checkedClaims = map[string]backup.Restorable{}
	}

	b.cluster.world.runAfter(5*time.Second, b.watchClaims)
	primary := b.cluster.currentPrimary()

	// A primary that is cut off with a peer does not know of its successor, and the status does not show its claim.
	if primary != nil && primary.promotionNumber < len(b.ledger.terms) {
		return
	}

	summary := primary.backupSummary()
	if !summary.Known || summary.Databases < len(b.cluster.topology.databaseNames()) {
		return
	}

	for _, claim := range b.claimsOf(primary) {
		if !claim.SavedUntil.After(b.claimsFrom) || claim == b.checkedClaims[claim.Database] {
			continue
		}

		b.checkedClaims[claim.Database] = claim
		b.results.claims++

		// A log backup counts only once the backups before it were found.
		isRenewed := claim.Until.After(b.deletedAt) &&
			claim.Until.Equal(b.newestLogEnd(summary.Archive, claim.Database))
		if claim.Database == b.deletedSet.Database && b.mayMissDeletion() && !isRenewed {
			continue
		}

		if err := b.checkClaim(summary.Archive, claim); err != nil {
			b.cluster.reportViolation("claim: the primary calls %s, but %v", describeClaim(claim), err)
		}
	}
}

// claimsOf returns what a replica says about the backups of the group's databases.
func (b *backups) claimsOf(n *node) []backup.Restorable {
	return slices.DeleteFunc(slices.Clone(n.manager.loops.Restorable()), func(claim backup.Restorable) bool {
		return !slices.Contains(b.cluster.topology.databaseNames(), claim.Database)
	})
}

func describeClaim(claim backup.Restorable) string {
	return fmt.Sprintf("%s restorable from %s to %s (live log %t), and saved until %s",
		claim.Database, timeOfDay(claim.From), timeOfDay(claim.Until), claim.LiveLog, timeOfDay(claim.SavedUntil))
}

// newestLogEnd returns the end of the newest log backup of a database in the store, or zero.
func (b *backups) newestLogEnd(id, database string) (end time.Time) {
	for _, set := range b.listSets(id, database) {
		if set.Kind == chain.Log {
			end = set.End
		}
	}

	return end
}

// checkClaim returns an error if the store lacks a commit that the claim calls saved, or a moment that it calls
// restorable.
func (b *backups) checkClaim(id string, claim backup.Restorable) error {
	// A backup that ended just before a promotion counts as a deposed primary's until the new one has backed up its log.
	if b.isJustBeforePromotion(claim.Until) {
		return nil
	}

	latest, err := b.planRestore(id, claim.Database, time.Time{})
	if err != nil {
		return err
	}

	// SavedUntil advances without a backup while nothing is committed.
	complete := cmp.Or(latest.UnprovenAfter, latest.Until)

	// A log backup can have ended while the newest data backup ran, and then shows what that one has.
	last := latest.Steps[len(latest.Steps)-1].Set
	for _, set := range b.listSets(id, claim.Database) {
		isContained := set.Kind == chain.Log && set.LastFork == last.LastFork && !last.LastLSN.Less(set.LastLSN)
		if isContained && set.End.After(complete) {
			complete = set.End
		}
	}

	if plan, err := b.planRestore(id, claim.Database, claim.SavedUntil); err == nil && plan.UnprovenAfter.IsZero() {
		complete = plan.Until
	}

	if b.ledger.findAcknowledgedBetween(claim.Database, complete, claim.SavedUntil) != 0 {
		return fmt.Errorf("the store has it until %s", timeOfDay(complete))
	}

	// A restore to the latest moment needs no STOPAT, so it also works where the clock went back.
	if claim.From.IsZero() || claim.From.Equal(latest.Until) {
		return nil
	}

	windows, err := b.windowsOf(id, claim)
	if err != nil {
		return err
	}

	if hole, found := backup.FindUncovered(windows, backup.Window{From: claim.From, Until: claim.Until}); found {
		return fmt.Errorf("%s is in a hole", timeOfDay(hole.From))
	}

	return nil
}

// windowsOf returns the times to which the store alone restores the database of a claim.
func (b *backups) windowsOf(id string, claim backup.Restorable) ([]backup.Window, error) {
	a, err := archive.Open(context.Background(), b.store, id)
	if err != nil {
		return nil, err
	}

	timeline, _, err := a.TimelineOf(context.Background(), claim.Database)
	if i := slices.IndexFunc(timeline.Databases, claim.Is); i >= 0 {
		return timeline.Databases[i].Windows, err
	}

	return nil, err
}

// whyOffersLess returns how the primary offers less than a restore can reach, or "". A missing certificate limits a
// restore too, which the store does not show.
func (b *backups) whyOffersLess() string {
	for _, claim := range b.claimsOf(b.cluster.currentPrimary()) {
		windows, err := b.windowsOf(b.policy.Load().Archive, claim)
		beginsEarlier := windowsCover(windows, claim.From.Add(-time.Millisecond)) && b.keys == nil

		if err != nil || !claim.LiveLog || claim.From.IsZero() || beginsEarlier {
			return fmt.Sprintf("the primary calls only %s: %v", describeClaim(claim), err)
		}
	}

	return ""
}

// isJustBeforePromotion reports whether a later term can say that it had already begun at that moment.
func (b *backups) isJustBeforePromotion(at time.Time) bool {
	for _, t := range b.ledger.terms {
		if before := t.since.Sub(at); before > 0 && before < maxTermBackdating {
			return true
		}
	}

	return false
}

// planRestore asks the product's planner, without the store's delays and outages.
func (b *backups) planRestore(id, database string, at time.Time) (archive.Plan, error) {
	a, err := archive.Open(context.Background(), b.store, id)
	if err != nil {
		return archive.Plan{}, err
	}

	return a.Plan(context.Background(), archive.Request{Database: database, At: at})
}

// waitForArchive waits until the archive reaches the time of the call, which it returns, and no replica reports a
// problem. It fails the run if that takes too long. It takes mu.
func (b *backups) waitForArchive() (present time.Time) {
	w := b.cluster.world
	present = time.Now()

	limit := present.Add(catchUpWithin)
	helped := false
	for {
		w.mu.Lock()

		problem := b.whyNotCaughtUp(present)
		switch {
		case problem == "" || time.Now().Before(limit):
		case !helped && b.waitsForNextHour():
			w.recordFact("PERSON", "takes a full backup")
			b.requestBackup(b.cluster.currentPrimary(), false /* isLogBackup */)
			limit = time.Now().Add(catchUpWithin)
			helped = true
		default:
			b.cluster.reportViolation(
				"catching up: %s after the faults, %s",
				time.Since(present).Round(time.Second),
				problem,
			)
		}

		isDone := problem == "" || len(b.cluster.checker.violations) > 0
		w.mu.Unlock()

		if isDone {
			return present
		}

		time.Sleep(time.Second)
	}
}

// whyNotCaughtUp returns why the archive has not reached the given time or a replica reports a problem, or "".
func (b *backups) whyNotCaughtUp(present time.Time) string {
	for _, n := range b.cluster.nodes {
		s := n.backupSummary()
		troubled := slices.ContainsFunc(s.Problems, func(p backup.Problem) bool { return !b.isExpectedProblem(p) })

		hasWorkLeft := s.SpoolFiles > 0 || s.NeedsNewArchive
		isSettled := s.Known && !troubled && !hasWorkLeft
		if n.isContainerRunning() && !isSettled {
			return fmt.Sprintf("%s reports %s", n.name, describeSummary(s))
		}
	}

	if s := b.cluster.currentPrimary().backupSummary(); s.Until.Before(present) {
		return fmt.Sprintf("the primary reports %s", describeSummary(s))
	}

	for _, name := range b.cluster.topology.databaseNames() {
		if !slices.ContainsFunc(b.listSets(b.policy.Load().Archive, name), func(s chain.Set) bool {
			return s.Kind == chain.Log && s.End.After(present)
		}) {
			return "the store has no newer log backup of " + name
		}
	}

	if name := b.deletedSet.Database; name != "" {
		if p, err := b.planRestore(archiveID, name, time.Time{}); err != nil || p.Until.Before(present) {
			return "no backup has replaced the deleted file of " + name
		}
	}

	return b.whyOffersLess()
}

// waitsForNextHour reports whether the primary reports a hole after it has closed an earlier one. It closes at most one
// hole an hour by itself (B3), so the person follows the advice in that problem.
func (b *backups) waitsForNextHour() bool {
	p := b.cluster.currentPrimary()

	return slices.ContainsFunc(p.backupSummary().Problems, func(x backup.Problem) bool {
		asksForBackup := x.Reason == rules.ReasonHole && strings.Contains(x.Remedy, "kubectl mssql backup create")

		return asksForBackup && p.mayHaveClosedHole(x.Database, b.listSets(p.backupSummary().Archive, x.Database))
	})
}

// mayHaveClosedHole reports whether the replica's instance manager has started a data backup because of a hole, and the
// store has a data backup of that run besides the database's first. A scheduled backup alone does not count.
func (n *node) mayHaveClosedHole(database string, sets []chain.Set) bool {
	_, isCausedByHole := n.manager.holeBackups.Load(database)

	first := slices.IndexFunc(sets, func(s chain.Set) bool { return s.Kind == chain.Full })
	isDataBackupOfRun := func(s chain.Set) bool { return s.Kind != chain.Log && s.Run == n.runNonce() }

	return isCausedByHole && slices.ContainsFunc(sets[first+1:], isDataBackupOfRun)
}

// noteHoleBackup records a backup that a hole has caused. Only the fields of the log tell a backup's cause.
func (m *manager) noteHoleBackup(record slog.Record) {
	var name string

	isForHole := false

	for field := range record.Attrs {
		switch field.Key {
		case "database":
			name = field.Value.String()
		case "why":
			isForHole = field.Value.String() == rules.Hole.String()
		}
	}

	if isForHole {
		m.holeBackups.Store(name, true)
	}
}

// readDocuments reads the JSON objects in a folder of the store.
func readDocuments[T chain.Set | chain.Term](b *backups, folder string) (all []T) {
	for _, key := range b.store.Keys() {
		if !strings.HasPrefix(key, folder) {
			continue
		}

		var document T
		if text, _ := b.store.Peek(key); json.Unmarshal(text, &document) == nil {
			all = append(all, document)
		}
	}

	return all
}

// listSets returns the manifests of a database, in the order of their start.
func (b *backups) listSets(id, database string) []chain.Set {
	sets := slices.DeleteFunc(readDocuments[chain.Set](b, id+"/catalog/"+database), func(s chain.Set) bool {
		return s.Database != database
	})
	slices.SortStableFunc(sets, func(x, y chain.Set) int { return x.Start.Compare(y.Start) })

	return sets
}

func describeSummary(s backup.Summary) string {
	text := fmt.Sprintf("known %t, restorable until %s, %d databases without a full backup, %d files in the spool",
		s.Known, timeOfDay(s.Until), s.Waiting, s.SpoolFiles)
	for _, p := range s.Problems {
		text += fmt.Sprintf("; %s %s: %s", p.Severity, p.Reason, p.Message)
	}

	return text
}
