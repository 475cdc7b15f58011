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
		s := step.Set
		next := w.contents[step.Set.ID].end
		switch {
		case (s.Kind == chain.Full) != (i == 0),
			s.Kind == chain.Differential && (i != 1 || s.BaseGUID != steps[0].Set.SetGUID):
			return nil, fmt.Errorf("%w: %s is out of place", ErrWrong, s.ID)
		case s.Kind != chain.Log:
			end = next
			continue
		case lsnAt(end.depth).Less(s.FirstLSN) || next.depth <= end.depth || (s.BulkLogged && step.StopAt != ""):
			return nil, fmt.Errorf("%w: SQL Server refuses %s", ErrWrong, s.ID)
		case end.fork.id != next.ancestorAt(end.depth).fork.id:
			return nil, fmt.Errorf("%w: %s", ErrRefused, s.ID)
		case !end.leadsTo(next):
			return nil, fmt.Errorf("%w: %s is of another history than the steps before it", ErrMixed, s.ID)
		}

		for ; end.depth < next.depth; end = next.ancestorAt(end.depth + 1) {
			if c := next.ancestorAt(end.depth + 1).commit; step.StopAt != "" &&
				!c.IsZero() &&
				c.In(zone).Format("2006-01-02T15:04:05.000") > step.StopAt {
				return end, nil
			}
		}
	}

	return end, nil
}

// Judge runs a plan and returns the commits that it restores. They must be those that clients had been
// told of by the plan's moment, and perhaps some that were under way then. A plan that names a loss or
// another name is held to what it says.
func (w *World) Judge(name string, at time.Time, r chain.Restore) ([]int, error) {
	end, err := w.runSteps(r.Steps)
	if err != nil {
		return nil, err
	}

	if last := r.Steps[len(r.Steps)-1].Set; at.IsZero() && last.Finish.After(r.Until) {
		r.Until = last.Finish // The latest moment has all that was committed during the last backup.
	}

	got := commitsUntil(end, w.Now)
	if !slices.Equal(got, commitsUntil(end, r.Until)) {
		return got, fmt.Errorf("%w: it has commits after %v", ErrWrong, r.Until)
	}

	number := w.contents[r.Steps[len(r.Steps)-1].Set.ID].database
	told := w.acknowledgedAt(r.Until)
	if number >= len(told) {
		return got, fmt.Errorf("%w: the database did not exist yet", ErrWrong)
	}

	if told[number].name != name && !strings.Contains(strings.Join(r.Notes, " "), "still had the name") {
		return got, fmt.Errorf("%w: it restores what was %s then", ErrWrong, told[number].name)
	}

	if w.hasAcknowledgedCommits(number, end, r.Until) {
		return got, nil
	}

	// What survived a forced failover has at least what the plan does not name as lost.
	if l := r.Loss; l != nil && !l.Abandoned {
		for _, m := range w.moments {
			if !m.at.Before(l.Until) && slices.Equal(got, commitsUntil(m.databases[number].end, r.Until)) &&
				(number >= len(w.acknowledgedAt(l.From)) || len(got) >= len(commitsUntil(w.acknowledgedAt(l.From)[number].end, l.From))) {
				return got, nil
			}
		}
	}

	return got, fmt.Errorf("%w: it has commits %v, and clients were told of %v",
		ErrWrong, got, commitsUntil(told[number].end, r.Until))
}

// hasAcknowledgedCommits reports whether a log, up to a time, has what clients had been told by then. It can have more only if the
// primary that wrote them was still the primary.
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

// Possible reports whether the archive has files that restore a database to a time, for one who knows the truth.
// A restored copy counts from its own first full backup.
func (w *World) Possible(name string, at time.Time) bool {
	told := w.acknowledgedAt(at)
	number := slices.IndexFunc(told, func(d database) bool { return d.name == name })

	return slices.ContainsFunc(w.Archive.Sets, func(head chain.Set) bool {
		c := w.contents[head.ID]

		return head.Kind == chain.Log && head.Database == name && !head.End.Before(at) && c.database == number &&
			w.hasAcknowledgedCommits(number, c.end, at) && w.hasSetsToReach(c, at)
	})
}

func (w *World) hasSetsToReach(head content, at time.Time) bool {
	end := head.end
	depth := 0
	// Sets are in the order of time, and so those of one history are in the order of their LSNs.
	for _, kindIsLog := range []bool{false, true} {
		for _, s := range w.Archive.Sets {
			c := w.contents[s.ID].end
			switch {
			case (s.Kind == chain.Log) != kindIsLog || !c.leadsTo(end):
			case kindIsLog && depth > 0 && !lsnAt(depth).Less(s.FirstLSN):
				depth = max(depth, c.depth)
			case !kindIsLog && !s.Finish.After(at) && w.contents[s.ID].database == head.database &&
				(s.Kind == chain.Full ||
					slices.ContainsFunc(w.Archive.Sets, func(f chain.Set) bool { return f.SetGUID == s.BaseGUID })):
				depth = max(depth, c.depth)
			}
		}
	}

	return depth == end.depth
}

// Continues reports whether a set has all the log that a database has which was restored up to another one.
func (w *World) Continues(from, to chain.Set) bool {
	end := w.contents[from.ID].end
	next := w.contents[to.ID].end

	return end.depth <= next.depth && end.leadsTo(next)
}
