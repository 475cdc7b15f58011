package chaintest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// The ways in which a restore can be bad.
var (
	// ErrRefused is message 4330: SQL Server sees that a log is of another recovery fork. No harm is done.
	ErrRefused = errors.New("another recovery fork")
	ErrMixed   = errors.New("mixed history")
	ErrWrong   = errors.New("wrong history")
)

// RandomMoment returns a random time to restore to. Half of the results are within a few seconds of the end of a backup
// or the start of a term, which are the edge cases of a plan.
func (w *World) RandomMoment() time.Time {
	if len(w.Archive.Sets) == 0 || w.oneIn(2) {
		return w.Begin.Add(time.Duration(w.randomBelow(int(w.Now.Sub(w.Begin)/time.Second))) * time.Second)
	}

	set := w.Archive.Sets[w.randomBelow(len(w.Archive.Sets))]
	at := []time.Time{set.End, set.Finish, set.TermSince}[w.randomBelow(3)]
	if at.IsZero() {
		at = set.End
	}

	return at.Add(time.Duration(w.randomBelow(5)-3) * time.Second)
}

// RandomNameAt returns the name that a random one of the databases had at a time. Before any existed, it
// returns the first name.
func (w *World) RandomNameAt(at time.Time) string {
	if databases := w.acknowledgedAt(at); len(databases) > 0 {
		return databases[w.randomBelow(len(databases))].name
	}

	return Name
}

// acknowledgedAt returns the databases with the commits that had been acknowledged to clients by a time.
func (w *World) acknowledgedAt(at time.Time) []database {
	for _, m := range slices.Backward(w.moments) {
		if !m.at.After(at) {
			return m.databases
		}
	}

	return nil
}

// commitsUntil returns the IDs of the commits in a log that are not after a time, the oldest first. The log is given by
// its last block.
func commitsUntil(current *block, until time.Time) (ids []int) {
	for ; current != nil; current = current.previous {
		if !current.commit.IsZero() && !current.commit.After(until) {
			ids = append(ids, current.id)
		}
	}

	slices.Reverse(ids)

	return ids
}

// runSteps simulates the RESTORE statements of a plan, and returns the last block of the restored log. It fails where
// SQL Server would refuse a step, and where the steps mix two histories.
func (w *World) runSteps(steps []chain.Step) (*block, error) {
	zone, err := time.LoadLocation(w.zone)
	if err != nil {
		return nil, err
	}

	var end *block
	for i, step := range steps {
		set := step.Set
		setEnd := w.contents[set.ID].end

		fullIsMisplaced := (set.Kind == chain.Full) != (i == 0)
		followsItsBase := i == 1 && set.BaseGUID == steps[0].Set.SetGUID
		if fullIsMisplaced || (set.Kind == chain.Differential && !followsItsBase) {
			return nil, fmt.Errorf("%w: %s is out of place", ErrWrong, set.ID)
		}

		if set.Kind != chain.Log {
			end = setEnd
			continue
		}

		spansPosition := !lsnAt(end.depth).Less(set.FirstLSN) && setEnd.depth > end.depth

		switch {
		case !spansPosition || (set.BulkLogged && step.StopAt != ""):
			return nil, fmt.Errorf("%w: SQL Server refuses %s", ErrWrong, set.ID)
		case end.fork.id != setEnd.ancestorAt(end.depth).fork.id:
			return nil, fmt.Errorf("%w: %s", ErrRefused, set.ID)
		case !end.leadsTo(setEnd):
			return nil, fmt.Errorf("%w: %s is of another history than the steps before it", ErrMixed, set.ID)
		}

		// Apply the log block by block, until the first commit after STOPAT.
		for end.depth < setEnd.depth {
			next := setEnd.ancestorAt(end.depth + 1)
			canStop := step.StopAt != "" && !next.commit.IsZero()
			if canStop && next.commit.In(zone).Format("2006-01-02T15:04:05.000") > step.StopAt {
				return end, nil
			}

			end = next
		}
	}

	return end, nil
}

// Judge simulates a restore plan, and returns the commits that it restores, with an error if they are the wrong ones.
// They must be all that clients had been told of by the plan's moment, and perhaps some that were in progress then. A
// plan may differ from that only where it says so: by a loss in a forced failover, or by a former name.
func (w *World) Judge(name string, at time.Time, plan chain.Restore) ([]int, error) {
	end, err := w.runSteps(plan.Steps)
	if err != nil {
		return nil, err
	}

	last := plan.Steps[len(plan.Steps)-1].Set
	if at.IsZero() && last.Finish.After(plan.Until) {
		plan.Until = last.Finish // The latest moment has all that was committed during the last backup.
	}

	got := commitsUntil(end, w.Now)
	if !slices.Equal(got, commitsUntil(end, plan.Until)) {
		return got, fmt.Errorf("%w: it has commits after %v", ErrWrong, plan.Until)
	}

	databaseNumber := w.contents[last.ID].database
	acknowledged := w.acknowledgedAt(plan.Until)
	if databaseNumber >= len(acknowledged) {
		return got, fmt.Errorf("%w: the database did not exist yet", ErrWrong)
	}

	if acknowledged[databaseNumber].name != name &&
		!strings.Contains(strings.Join(plan.Notes, " "), "still had the name") {
		return got, fmt.Errorf("%w: it restores what was %s then", ErrWrong, acknowledged[databaseNumber].name)
	}

	if w.hasAcknowledgedCommits(databaseNumber, end, plan.Until) {
		return got, nil
	}

	if plan.Loss != nil && !plan.Loss.Abandoned && w.isWhatSurvived(databaseNumber, got, plan) {
		return got, nil
	}

	return got, fmt.Errorf("%w: it has commits %v, and clients were told of %v",
		ErrWrong, got, commitsUntil(acknowledged[databaseNumber].end, plan.Until))
}

// isWhatSurvived reports whether the restored commits are those that a database still had after the forced failover of
// a plan's loss. They must be at least as many as had been acknowledged before the loss began.
func (w *World) isWhatSurvived(databaseNumber int, restoredCommits []int, plan chain.Restore) bool {
	loss := plan.Loss

	beforeLoss := w.acknowledgedAt(loss.From)
	if databaseNumber < len(beforeLoss) &&
		len(restoredCommits) < len(commitsUntil(beforeLoss[databaseNumber].end, loss.From)) {
		return false
	}

	return slices.ContainsFunc(w.moments, func(m moment) bool {
		return !m.at.Before(loss.Until) &&
			slices.Equal(restoredCommits, commitsUntil(m.databases[databaseNumber].end, plan.Until))
	})
}

// hasAcknowledgedCommits reports whether a restored log has every commit that clients had been told of by a time. The
// log ends at the given block. It may have further commits only if they were still in progress at that time.
func (w *World) hasAcknowledgedCommits(databaseNumber int, end *block, at time.Time) bool {
	want := commitsUntil(w.acknowledgedAt(at)[databaseNumber].end, at)
	got := commitsUntil(end, at)
	if len(got) < len(want) || !slices.Equal(got[:len(want)], want) {
		return false
	}

	// An extra commit was not in progress if the world recorded a later state without it.
	for b := end; b != nil; b = b.previous {
		if slices.Contains(got[len(want):], b.id) &&
			slices.ContainsFunc(w.moments, func(m moment) bool { return m.at.After(b.commit) && !m.at.After(at) }) {
			return false
		}
	}

	return true
}

// CanRestore reports whether the archive has the files to restore a database to a time. Tests compare it with what a
// plan finds. It looks at the model's true history, and so needs no record of failovers. A restored copy counts from
// its own first full backup.
func (w *World) CanRestore(name string, at time.Time) bool {
	databaseNumber := slices.IndexFunc(w.acknowledgedAt(at), func(d database) bool { return d.name == name })

	return slices.ContainsFunc(w.Archive.Sets, func(lastSet chain.Set) bool {
		file := w.contents[lastSet.ID]

		reachesTime := lastSet.Kind == chain.Log && !lastSet.End.Before(at)
		isOfDatabase := lastSet.Database == name && file.database == databaseNumber
		if !reachesTime || !isOfDatabase {
			return false
		}

		return w.hasAcknowledgedCommits(databaseNumber, file.end, at) && w.hasSetsToReach(file, at)
	})
}

// hasSetsToReach reports whether the archive has an unbroken chain of backups up to the end of the target. The chain
// must begin with a full or differential backup that finished by the given time.
func (w *World) hasSetsToReach(target content, at time.Time) bool {
	// Start from the furthest full or differential backup. A depth is a position in the log, counted in blocks.
	reachedDepth := 0
	for _, set := range w.Archive.Sets {
		file := w.contents[set.ID]
		if set.Kind == chain.Log || !file.end.leadsTo(target.end) {
			continue
		}

		isBase := func(other chain.Set) bool { return other.SetGUID == set.BaseGUID }

		isComplete := set.Kind == chain.Full || slices.ContainsFunc(w.Archive.Sets, isBase)
		if isComplete && !set.Finish.After(at) && file.database == target.database {
			reachedDepth = max(reachedDepth, file.end.depth)
		}
	}

	// Sets are in the order of time, and so those of one history are in the order of their LSNs.
	for _, set := range w.Archive.Sets {
		file := w.contents[set.ID]
		if set.Kind != chain.Log || !file.end.leadsTo(target.end) {
			continue
		}

		if reachedDepth > 0 && !lsnAt(reachedDepth).Less(set.FirstLSN) {
			reachedDepth = max(reachedDepth, file.end.depth)
		}
	}

	return reachedDepth == target.end.depth
}

// Continues reports whether the later set is of the same history as the earlier one, and goes at least as far.
func (w *World) Continues(earlier, later chain.Set) bool {
	end := w.contents[earlier.ID].end
	next := w.contents[later.ID].end

	return end.depth <= next.depth && end.leadsTo(next)
}
