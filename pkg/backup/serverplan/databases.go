package serverplan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// plansAtOnce is how many databases are planned at the same time.
const plansAtOnce = 4

// candidate is a database with what its planning has found.
type candidate struct {
	Database
	// endsWithLog is true if its last step is a log, so that it can stop at an earlier moment.
	endsWithLog bool
	// hasUnusableLaterBackups is true if it has later backups that cannot be restored.
	hasUnusableLaterBackups bool
	notes                   []string
	// certificates has the thumbprints that its steps name, and hasTDE is true if one of them is for TDE.
	certificates []string
	hasTDE       bool
	// unreachable is why the requested moment cannot be restored.
	unreachable *chain.Unreachable
}

func (p *planner) planDatabases(ctx context.Context) error {
	listed, _, err := p.archive.DatabasesAt(ctx, p.request.At)
	if err != nil {
		return err
	}

	listed = slices.DeleteFunc(listed, p.isSystemDatabase)
	if len(listed) == 0 {
		return p.explainNoDatabase(ctx)
	}

	found, err := p.selectRequested(p.existingDatabases(listed), listed)
	if err != nil {
		return err
	}

	if err := forEachCandidate(ctx, found, func(ctx context.Context, c *candidate) error {
		return p.planDatabaseAt(ctx, c, p.request.At)
	}); err != nil {
		return err
	}

	if p.request.At.IsZero() {
		err = p.alignLatest(ctx, found)
	} else {
		err = p.checkRequestedTime(ctx, found, listed)
	}

	if err != nil {
		return err
	}

	return p.finishPlan(ctx, found)
}

// explainNoDatabase says why the archive has no database at the requested moment.
func (p *planner) explainNoDatabase(ctx context.Context) error {
	all, _, err := p.archive.Databases(ctx)
	if err != nil {
		return err
	}

	all = slices.DeleteFunc(all, p.isSystemDatabase)
	if len(all) == 0 {
		return newRefusal(backup.ObstacleArchive, "archive "+p.Archive+" has no backup of any database",
			"name another archive")
	}

	first := slices.MinFunc(all, func(a, b archive.Listed) int { return a.First.Compare(b.First) }).First

	return newRefusal(backup.ObstacleTime,
		fmt.Sprintf("%s is before the first backup in archive %s", humanize.Exact(p.request.At), p.Archive),
		"choose a time after "+humanize.Exact(first))
}

// existingDatabases returns the databases that the server had. The archive alone cannot tell a dropped database from
// one whose backups have failed, so the server's own list decides wherever it can.
func (p *planner) existingDatabases(listed []archive.Listed) []*candidate {
	var found []*candidate
	var gone []string
	o := p.objects
	// Of two databases with one name, the group's or else the primary's comes first.
	slices.SortStableFunc(listed, func(a, b archive.Listed) int { return p.locationRank(a) - p.locationRank(b) })

	for _, l := range listed {
		d, known := p.findInServerSet(l)
		switch {
		case d.Excluded: // its backups are from before that choice
		case l.Staged && !known && p.Set != "":
		case slices.ContainsFunc(found, func(c *candidate) bool { return c.Name == l.Name }):
			p.addNote("%s had another database %s outside the group, which is not restored", l.Server, l.Name)
		case !known &&
			(l.Stale ||
				(p.Set != "" && p.locationRank(l) < 2 && l.Last.Before(o.Time) && !p.isSetAfterRequestedTime())):
			gone = append(gone, l.Name)
		default:
			found = append(found, p.newCandidate(l, d, known))
		}
	}

	for _, d := range o.Databases {
		switch {
		case p.isSetAfterRequestedTime(),
			p.isGroupSystemDatabase(d.Name),
			slices.ContainsFunc(found, func(c *candidate) bool {
				return c.Name == d.Name || strings.EqualFold(c.Family, d.Family)
			}):
		case d.Excluded, d.Family == "":
			p.Excluded = append(p.Excluded, archive.Database{Name: d.Name, Family: d.Family})
		default:
			found = append(found, &candidate{
				Database: Database{
					Name:    d.Name,
					Family:  d.Family,
					Failure: "it existed, but the archive has no backup of it from that time",
				},
			})
		}
	}

	gone = slices.DeleteFunc(gone, func(name string) bool {
		return slices.ContainsFunc(found, func(c *candidate) bool { return c.Name == name })
	})
	if len(gone) > 0 && len(p.request.Databases) == 0 {
		p.addNote("these databases had been dropped or renamed by then, and are not restored: %s", Some(gone))
	}

	return found
}

// isSetAfterRequestedTime reports whether the server's list is from after the requested moment, and so
// says little about that.
func (p *planner) isSetAfterRequestedTime() bool {
	return !p.request.At.IsZero() && p.objects.Time.After(p.request.At)
}

// locationRank is 0 for a database of the group, 1 for another one on the server that wrote the list, and 2
// on any other server.
func (p *planner) locationRank(l archive.Listed) int {
	switch l.Server {
	case "":
		return 0
	case p.objects.Replica:
		return 1
	}

	return 2
}

func (p *planner) findInServerSet(l archive.Listed) (serverset.Database, bool) {
	for _, d := range p.objects.Databases {
		if d.Name == l.Name && (d.Family == "" || strings.EqualFold(d.Family, l.Family)) {
			return d, true
		}
	}

	return serverset.Database{}, false
}

func (p *planner) newCandidate(l archive.Listed, d serverset.Database, known bool) *candidate {
	c := &candidate{Database: Database{Name: l.Name, Family: l.Family, Server: l.Server, Owner: d.Owner}}
	// A database that has just joined is still outside in one of the two sources.
	c.Outside = l.Server != "" && !d.Grouped && (p.objects.Group != "" || p.Set == "")
	if known && d.Trusted {
		c.notes = []string{l.Name + " had TRUSTWORTHY or DB_CHAINING on, which a restore turns off"}
	}

	return c
}

// selectRequested returns the databases that the request names, or all. One that was dropped can be named too.
func (p *planner) selectRequested(found []*candidate, listed []archive.Listed) ([]*candidate, error) {
	if len(p.request.Databases) == 0 {
		return found, nil
	}

	p.Excluded = nil
	var chosen []*candidate
	for _, name := range p.request.Databases {
		i := slices.IndexFunc(found, func(c *candidate) bool { return c.Name == name && c.Failure == "" })
		j := slices.IndexFunc(listed, func(l archive.Listed) bool { return l.Name == name })
		switch {
		case i >= 0:
			chosen = append(chosen, found[i])
		case j >= 0:
			chosen = append(chosen, p.newCandidate(listed[j], serverset.Database{}, false))
		default:
			var names []string
			for _, l := range listed {
				names = append(names, l.Name)
			}

			return nil, newRefusal(
				backup.ObstacleDatabase,
				fmt.Sprintf("archive %s has no backup of a database %s from that time", p.Archive, name),
				"it has "+Some(names),
			)
		}
	}

	return chosen, nil
}

// forEachCandidate calls f for the databases that have not failed.
func forEachCandidate(ctx context.Context, found []*candidate, f func(context.Context, *candidate) error) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(plansAtOnce)

	for _, c := range found {
		if c.Failure == "" {
			g.Go(func() error { return f(ctx, c) })
		}
	}

	return g.Wait()
}

// planDatabaseAt plans a database to a moment. If there is no way, it records that and keeps the rest of c.
func (p *planner) planDatabaseAt(ctx context.Context, c *candidate, at time.Time) error {
	plan, err := p.archive.Plan(ctx, archive.Request{Database: c.Name, Family: c.Family, Server: c.Server, At: at})
	c.unreachable, _ = errors.AsType[*chain.Unreachable](err)
	if c.unreachable != nil {
		return nil //nolint:nilerr // it is recorded in c
	}

	if err != nil {
		return err
	}

	c.applyPlan(plan, at)

	return nil
}

func (c *candidate) applyPlan(plan archive.Plan, at time.Time) {
	c.At, c.Until, c.Bytes, c.hasUnusableLaterBackups = at, plan.Until, plan.Bytes(),
		c.hasUnusableLaterBackups || !plan.Newer.IsZero()
	c.certificates = nil
	for _, step := range plan.Steps {
		c.certificates = append(c.certificates, step.Set.Certificates()...)
		c.hasTDE = c.hasTDE || step.Set.TDE != ""
		c.FileBytes = max(c.FileBytes, step.Set.DatabaseBytes, step.Set.RawBytes)
		c.LogBytes = max(c.LogBytes, step.Set.LogBytes)
		c.Encrypted = c.Encrypted || step.Set.TDE != "" || step.Set.Encryptor != ""
		c.endsWithLog = step.Set.Kind == chain.Log
	}

	for _, note := range plan.Notes {
		if !slices.Contains(c.notes, note) {
			c.notes = append(c.notes, note)
		}
	}
}

// maxAlignmentLoss bounds what is given up so that the databases have the same moment.
const maxAlignmentLoss = time.Minute

// alignLatest stops the databases of the last round of log backups at the same moment: the end of the first of these
// backups. A database that has no backup in that round keeps its own end, because it was idle or the server was lost in
// mid-round. Going back to that end with all others could lose an hour.
func (p *planner) alignLatest(ctx context.Context, found []*candidate) error {
	var newest, newestLog time.Time
	for _, c := range found {
		if c.Until.After(newest) {
			newest = c.Until
		}

		if c.endsWithLog && c.Until.After(newestLog) {
			newestLog = c.Until
		}
	}

	p.Until = newest

	if newestLog.IsZero() {
		return nil
	}

	// Log backups begin at multiples of the interval.
	round := newestLog.Truncate(time.Duration(cmp.Or(p.objects.LogIntervalSeconds, 30)) * time.Second)
	p.Until = newestLog
	for _, c := range found {
		if c.endsWithLog &&
			c.Until.Before(p.Until) &&
			!c.Until.Before(round) &&
			newestLog.Sub(c.Until) <= maxAlignmentLoss {
			p.Until = c.Until
		}
	}

	if len(found) == 1 {
		return nil
	}

	// Each gets a fixed moment, because a source that still runs adds backups.
	return forEachCandidate(ctx, found, func(ctx context.Context, c *candidate) error {
		if !c.endsWithLog {
			return nil
		}

		err := p.planDatabaseAt(ctx, c, slices.MinFunc([]time.Time{c.Until, p.Until}, time.Time.Compare))
		c.unreachable = nil // it keeps its latest moment

		return err
	})
}

// checkRequestedTime refuses a moment that the backups do not reach. Only a database whose backups end earlier, as
// those of an idle one do, is restored to that end instead.
func (p *planner) checkRequestedTime(ctx context.Context, found []*candidate, listed []archive.Listed) error {
	p.Until = p.request.At
	newest := slices.MaxFunc(listed, func(a, b archive.Listed) int { return a.Last.Compare(b.Last) }).Last
	if p.Until.After(newest) {
		return newRefusal(backup.ObstacleTime,
			fmt.Sprintf("%s is after the newest backup in archive %s, of %s",
				humanize.Exact(p.Until), p.Archive, humanize.Exact(newest)),
			"choose an earlier time, or none for the latest moment")
	}

	err := forEachCandidate(ctx, found, func(ctx context.Context, c *candidate) error {
		if u := c.unreachable; u != nil && u.Reason == chain.TooLate && !u.Before.IsZero() {
			return p.planDatabaseAt(ctx, c, u.Before)
		}

		return nil
	})
	for _, c := range found {
		if u := c.unreachable; err == nil && u != nil && (!u.Before.IsZero() || !u.After.IsZero()) {
			return newRefusal(backup.ObstacleTime, u.Error(), "choose another time, or name only the other databases")
		}
	}

	return err
}

func (p *planner) finishPlan(ctx context.Context, found []*candidate) error {
	slices.SortStableFunc(found, func(a, b *candidate) int {
		return cmp.Or(cmp.Compare(b.FileBytes, a.FileBytes), cmp.Compare(a.Name, b.Name))
	})

	var earlier, encrypted, excluded []string
	for _, c := range found {
		if c.unreachable != nil {
			c.Failure = c.unreachable.Error()
		}

		if c.Failure == "" && c.endsWithLog && !c.hasUnusableLaterBackups && c.Until.Before(p.Until) {
			earlier = append(earlier, fmt.Sprintf("%s (%s)", c.Name, humanize.Exact(c.Until)))
		}

		if c.Encrypted && p.request.Key == nil {
			encrypted = append(encrypted, c.Name)
		}

		p.Databases = append(p.Databases, c.Database)
		p.Notes = append(p.Notes, c.notes...)
	}

	for _, d := range p.Excluded {
		excluded = append(excluded, d.Name)
	}

	absent := "were excluded from backups or not online"
	if p.request.Backup != "" {
		absent = "are not in backup " + p.request.Backup
	}

	for _, list := range []struct {
		names []string
		text  string
	}{
		{names: excluded, text: "these databases " + absent + ", and are not restored"},
		{names: earlier, text: "these databases have no later log backup, as is normal for idle ones"},
		{
			names: encrypted,
			text: "these databases are encrypted, and cannot be restored without the recovery key or " +
				"their certificates",
		},
	} {
		if len(list.names) > 0 {
			p.Notes = slices.Insert(p.Notes, 0, list.text+": "+Some(list.names))
		}
	}

	switch {
	case len(found) == 0:
		return newRefusal(backup.ObstacleDatabase, "all databases in archive "+p.Archive+" had been dropped by then",
			"choose an earlier time")
	case !slices.ContainsFunc(found, func(c *candidate) bool { return c.Failure == "" }):
		return newRefusal(backup.ObstacleArchive,
			"no database in archive "+p.Archive+" can be restored: "+found[0].Name+": "+found[0].Failure,
			"name another archive")
	}

	return p.findCertificates(ctx, found)
}
