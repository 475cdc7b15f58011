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

// Moment draws a time: any, or one at or next to the edge of a set or a term.
func (w *World) Moment() time.Time {
	if len(w.Archive.Sets) == 0 || w.oneIn(2) {
		return w.Begin.Add(time.Duration(w.draw(int(w.Now.Sub(w.Begin)/time.Second))) * time.Second)
	}

	s := w.Archive.Sets[w.draw(len(w.Archive.Sets))]
	at := []time.Time{s.End, s.Finish, s.TermSince}[w.draw(3)]
	if at.IsZero() {
		at = s.End
	}

	return at.Add(time.Duration(w.draw(5)-3) * time.Second)
}

// NameAt draws a name that a database had at a time.
func (w *World) NameAt(at time.Time) string {
	if all := w.acknowledgedAt(at); len(all) > 0 {
		return all[w.draw(len(all))].name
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

// commitsUntil returns the commits up to a block that are not after a time, the oldest first.
func commitsUntil(b *block, until time.Time) (ids []int) {
	for ; b != nil; b = b.previous {
		if !b.commit.IsZero() && !b.commit.After(until) {
			ids = append(ids, b.id)
		}
	}

	slices.Reverse(ids)

	return ids
}

// runSteps restores as SQL Server does, and returns the end of the restored log.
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

// Judge runs a plan and returns the commits that it restores. They must be those that had been acknowledged to clients
// by the plan's moment, and perhaps some that were in progress then. A plan that reports a loss or another name is
// checked against what it reports.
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

	number := w.contents[last.ID].database
	acknowledged := w.acknowledgedAt(plan.Until)
	if number >= len(acknowledged) {
		return got, fmt.Errorf("%w: the database did not exist yet", ErrWrong)
	}

	if acknowledged[number].name != name && !strings.Contains(strings.Join(plan.Notes, " "), "still had the name") {
		return got, fmt.Errorf("%w: it restores what was %s then", ErrWrong, acknowledged[number].name)
	}

	if w.hasAcknowledgedCommits(number, end, plan.Until) {
		return got, nil
	}

	if plan.Loss != nil && !plan.Loss.Abandoned && w.isWhatSurvived(number, got, plan) {
		return got, nil
	}

	return got, fmt.Errorf("%w: it has commits %v, and clients were told of %v",
		ErrWrong, got, commitsUntil(acknowledged[number].end, plan.Until))
}

// isWhatSurvived reports whether the restored commits are those that a database still had after the forced failover of
// a plan's loss. They must be at least as many as had been acknowledged before the loss began.
func (w *World) isWhatSurvived(number int, restored []int, plan chain.Restore) bool {
	loss := plan.Loss

	beforeLoss := w.acknowledgedAt(loss.From)
	if number < len(beforeLoss) && len(restored) < len(commitsUntil(beforeLoss[number].end, loss.From)) {
		return false
	}

	return slices.ContainsFunc(w.moments, func(m moment) bool {
		return !m.at.Before(loss.Until) && slices.Equal(restored, commitsUntil(m.databases[number].end, plan.Until))
	})
}

// hasAcknowledgedCommits reports whether the log that ends at a block has, up to a time, every commit that had been
// acknowledged by then. It can have more commits only if the primary that wrote them was still the primary.
func (w *World) hasAcknowledgedCommits(number int, end *block, at time.Time) bool {
	want := commitsUntil(w.acknowledgedAt(at)[number].end, at)
	got := commitsUntil(end, at)
	if len(got) < len(want) || !slices.Equal(got[:len(want)], want) {
		return false
	}

	for b := end; b != nil; b = b.previous {
		if slices.Contains(got[len(want):], b.id) &&
			slices.ContainsFunc(w.moments, func(m moment) bool { return m.at.After(b.commit) && !m.at.After(at) }) {
			return false
		}
	}

	return true
}

// Possible reports whether the archive has files that restore a database to a time. Unlike a plan, it uses the true
// history, and so needs no evidence of terms and forks. A restored copy counts from its own first full backup.
func (w *World) Possible(name string, at time.Time) bool {
	number := slices.IndexFunc(w.acknowledgedAt(at), func(d database) bool { return d.name == name })

	return slices.ContainsFunc(w.Archive.Sets, func(head chain.Set) bool {
		file := w.contents[head.ID]

		reachesTime := head.Kind == chain.Log && !head.End.Before(at)
		isOfDatabase := head.Database == name && file.database == number
		if !reachesTime || !isOfDatabase {
			return false
		}

		return w.hasAcknowledgedCommits(number, file.end, at) && w.hasSetsToReach(file, at)
	})
}

// hasSetsToReach reports whether the archive has a full or differential backup that finished by a time, and log backups
// that lead from there to the end of head.
func (w *World) hasSetsToReach(head content, at time.Time) bool {
	depth := 0
	for _, set := range w.Archive.Sets {
		file := w.contents[set.ID]
		if set.Kind == chain.Log || !file.end.leadsTo(head.end) {
			continue
		}

		isBase := func(other chain.Set) bool { return other.SetGUID == set.BaseGUID }

		isComplete := set.Kind == chain.Full || slices.ContainsFunc(w.Archive.Sets, isBase)
		if isComplete && !set.Finish.After(at) && file.database == head.database {
			depth = max(depth, file.end.depth)
		}
	}

	// Sets are in the order of time, and so those of one history are in the order of their LSNs.
	for _, set := range w.Archive.Sets {
		file := w.contents[set.ID]
		if set.Kind != chain.Log || !file.end.leadsTo(head.end) {
			continue
		}

		if depth > 0 && !lsnAt(depth).Less(set.FirstLSN) {
			depth = max(depth, file.end.depth)
		}
	}

	return depth == head.end.depth
}

// Continues reports whether a set has all the log that a database has which was restored up to another one.
func (w *World) Continues(from, to chain.Set) bool {
	end := w.contents[from.ID].end
	next := w.contents[to.ID].end

	return end.depth <= next.depth && end.leadsTo(next)
}
