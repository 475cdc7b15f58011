package serverplan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// planDatabaseAt plans the restore of one database to a moment. If the backups do not reach that moment, it only sets
// c.unreachable and returns nil.
func (p *planner) planDatabaseAt(ctx context.Context, c *candidate, at time.Time) error {
	plan, err := p.archive.Plan(ctx, archive.Request{Database: c.Name, Family: c.Family, Server: c.Server, At: at})
	c.unreachable, _ = errors.AsType[*archive.PlanError](err)
	if c.unreachable != nil {
		return nil //nolint:nilerr // it is recorded in c
	}

	if err != nil {
		return err
	}

	c.applyPlan(plan, at)

	return nil
}

// applyPlan copies the sizes, the end, the certificates and the notes of a restore plan into the candidate. targetTime
// is the moment for which the plan was made.
func (c *candidate) applyPlan(plan archive.Plan, targetTime time.Time) {
	c.At = targetTime
	c.Until = plan.Until
	c.Bytes = plan.Bytes()
	c.warnsOfLoss = plan.Loss != nil
	c.shortfall = cmp.Or(c.shortfall, plan.Shortfall) // Only the first plan can look beyond its end.

	c.certificates = nil
	for _, step := range plan.Steps {
		c.certificates = append(c.certificates, step.Set.Certificates()...)
		c.hasTDE = c.hasTDE || step.Set.TDE != ""
		c.FileBytes = max(c.FileBytes, step.Set.DatabaseBytes, step.Set.RawBytes)
		c.LogBytes = max(c.LogBytes, step.Set.LogBytes)
		c.Encrypted = c.Encrypted || step.Set.TDE != "" || step.Set.Encryptor != ""
		c.endsWithLog = step.Set.Kind == chain.Log
		c.EndsEncrypted = step.Set.Encryptor != ""
		c.lastSet = step.Set
	}

	// An earlier plan can have ended with another backup.
	c.notes = slices.DeleteFunc(c.notes, chain.IsUnprovenNote)

	notes := slices.Clone(plan.NotesWithoutShortfall())
	if problems := plan.OtherProblems(); len(problems) > 0 {
		notes = append(notes, archive.SummarizeProblems(problems))
	}

	for _, note := range notes {
		if !slices.Contains(c.notes, note) {
			c.notes = append(c.notes, note)
		}
	}
}

// maxAlignmentLoss bounds how much of its newest log a database loses so that all databases end at the same moment.
const maxAlignmentLoss = time.Minute

// alignDatabaseEnds makes the databases of a restore to the latest moment end at the same time, which it stores in
// p.Until. Log backups are taken in rounds, and the common time is the earliest end within the last round. A database
// without a backup in that round keeps its own, earlier end, for example because it was idle, or the server was lost
// in mid-round. Taking all others back to that end could lose an hour. A database that has lost its newest backups
// takes no intact one back.
func (p *planner) alignDatabaseEnds(ctx context.Context, candidates []*candidate) error {
	// Log backups begin at multiples of the interval.
	const defaultLogIntervalSeconds = 30
	logInterval := time.Duration(cmp.Or(p.objects.LogIntervalSeconds, defaultLogIntervalSeconds)) * time.Second

	intact := slices.DeleteFunc(slices.Clone(candidates), func(c *candidate) bool { return c.shortfall != nil })
	endOfIntact := earliestEndOfLastRound(intact, logInterval)
	commonEnd := cmp.Or(endOfIntact, earliestEndOfLastRound(candidates, logInterval))

	// Each database gets a fixed moment, because a source that still runs adds backups.
	err := forEachCandidate(ctx, candidates, func(ctx context.Context, c *candidate) error {
		if !c.endsWithLog || len(candidates) == 1 {
			return nil
		}

		end := c.Until
		if commonEnd.Before(end) && isInRoundOf(commonEnd, end, logInterval) {
			end = commonEnd
		}

		err := p.planDatabaseAt(ctx, c, end)
		c.unreachable = nil // A database that cannot stop at that moment keeps its latest one.

		if c.shortfall != nil && c.Until.Before(c.shortfall.From) {
			c.shortfall.From = c.Until
		}

		return err
	})

	p.Until = commonEnd

	// If the last round is lost altogether, the one before it is no measure for the other databases.
	isLastRoundLost := slices.ContainsFunc(candidates, func(c *candidate) bool {
		return c.shortfall != nil && c.shortfall.Until.Truncate(logInterval).After(commonEnd)
	})
	if endOfIntact.IsZero() || isLastRoundLost {
		for _, c := range candidates {
			if c.Until.After(p.Until) {
				p.Until = c.Until
			}
		}
	}

	return err
}

// earliestEndOfLastRound returns the earliest end within the last round of log backups, or zero if no database ends
// with a log backup.
func earliestEndOfLastRound(candidates []*candidate, logInterval time.Duration) time.Time {
	var ends []time.Time
	for _, c := range candidates {
		if c.endsWithLog {
			ends = append(ends, c.Until)
		}
	}

	if len(ends) == 0 {
		return time.Time{}
	}

	newest := slices.MaxFunc(ends, time.Time.Compare)
	ends = slices.DeleteFunc(ends, func(end time.Time) bool { return !isInRoundOf(end, newest, logInterval) })

	return slices.MinFunc(ends, time.Time.Compare)
}

// isInRoundOf reports whether a log backup has ended in the same round as a later one, and shortly before it.
func isInRoundOf(earlier, later time.Time, logInterval time.Duration) bool {
	return !earlier.Before(later.Truncate(logInterval)) && later.Sub(earlier) <= maxAlignmentLoss
}

// planToOwnEnd plans a database whose backups end before the requested moment. The plan for the latest moment shows
// whether they do because later ones cannot be used.
func (p *planner) planToOwnEnd(ctx context.Context, c *candidate) error {
	end := c.unreachable.Before

	latest := *c
	latest.notes = slices.Clone(c.notes)
	if err := p.planDatabaseAt(ctx, &latest, time.Time{}); err != nil {
		return err
	}

	if latest.unreachable != nil || latest.Until.After(end) {
		return p.planDatabaseAt(ctx, c, end)
	}

	// The moment is fixed, because a source that still runs adds backups.
	*c = latest
	if c.Until.Equal(end) {
		c.At = end
		return nil
	}

	return p.planDatabaseAt(ctx, c, c.Until)
}

// checkRequestedTime refuses a restore to a moment that the backups do not cover. There is one exception: a database
// whose backups merely end earlier, as those of an idle one do, is planned again to its own end.
func (p *planner) checkRequestedTime(ctx context.Context, candidates []*candidate, listed []archive.Listed) error {
	p.Until = p.request.At

	// The time of a server set can be requested too, because logins can be newer than the backups of idle databases.
	newest := lastBackedUp(listed).Last
	if p.Until.After(newest) && !p.Until.Equal(p.objects.Time) {
		return newRefusal(backup.ObstacleTime,
			fmt.Sprintf("%s is after the newest backup in archive %s, of %s",
				humanize.Exact(p.Until), p.Archive, humanize.Exact(newest)),
			"choose an earlier time, or none for the latest moment")
	}

	err := forEachCandidate(ctx, candidates, func(ctx context.Context, c *candidate) error {
		endsEarlier := c.unreachable != nil && c.unreachable.Reason == chain.TooLate && !c.unreachable.Before.IsZero()
		if endsEarlier {
			return p.planToOwnEnd(ctx, c)
		}

		return nil
	})
	if err != nil {
		return err
	}

	for _, c := range candidates {
		if c.unreachable == nil {
			continue
		}

		// A database that no other moment restores either does not refuse the plan. It gets a Failure later.
		reachesOtherMoment := !c.unreachable.Before.IsZero() || !c.unreachable.After.IsZero()
		if reachesOtherMoment {
			return newRefusal(backup.ObstacleTime, c.describeUnreachable(),
				"choose another time, or name only the other databases")
		}
	}

	return nil
}
