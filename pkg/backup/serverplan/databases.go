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
	// shortfall is set if it has later backups that cannot be restored.
	shortfall *archive.Shortfall
	notes     []string
	// certificates has the thumbprints that its steps name, and hasTDE is true if one of them is for TDE.
	certificates []string
	hasTDE       bool
	// lastSet is the backup of its last step, and warnsOfLoss is true if its notes tell of a forced failover.
	lastSet     chain.Set
	warnsOfLoss bool
	// unreachable is why the requested moment cannot be restored.
	unreachable *archive.PlanError
}

// planFromNewestBackups plans the restore of the requested databases to the requested moment, or to the latest one if
// none is requested. The result is stored in p.Plan.
func (p *planner) planFromNewestBackups(ctx context.Context) error {
	if err := p.checkWipes(ctx); err != nil {
		return err
	}

	listed, err := p.listUserDatabases(ctx)
	if err != nil {
		return err
	}

	if len(listed) == 0 {
		return p.explainNoDatabase(ctx)
	}

	candidates, err := p.selectRequested(p.existingDatabases(listed), listed)
	if err != nil {
		return err
	}

	err = forEachCandidate(ctx, candidates, func(ctx context.Context, c *candidate) error {
		return p.planDatabaseAt(ctx, c, p.request.At)
	})
	if err != nil {
		return err
	}

	if err := p.explainDatabasesWithoutBackup(ctx, candidates); err != nil {
		return err
	}

	wantsLatest := p.request.At.IsZero()
	if !wantsLatest {
		if err := p.checkRequestedTime(ctx, candidates, listed); err != nil {
			return err
		}
	}

	if err := p.crossCheck(ctx, candidates, listed); err != nil {
		return err
	}

	if wantsLatest {
		if err := p.alignDatabaseEnds(ctx, candidates); err != nil {
			return err
		}
	}

	return p.finishPlan(ctx, candidates)
}

// listUserDatabases returns the user databases that had backups by the requested moment. If all are requested, it notes
// those of which no manifest can be read.
func (p *planner) listUserDatabases(ctx context.Context) ([]archive.Listed, error) {
	listed, problems, err := p.archive.DatabasesAt(ctx, p.request.At)

	problems = p.archive.ProblemsOfUnlisted(problems, listed, p.request.At)
	if len(problems) > 0 && len(p.request.Databases) == 0 {
		p.addLack("a database without a usable manifest is not restored: %s", archive.SummarizeProblems(problems))
	}

	return slices.DeleteFunc(listed, p.isSystemDatabase), err
}

// explainDatabasesWithoutBackup adds the objects that are to blame to the failures of those databases that only the
// server set shows.
func (p *planner) explainDatabasesWithoutBackup(ctx context.Context, candidates []*candidate) error {
	for _, c := range candidates {
		if c.Failure == "" {
			continue
		}

		_, err := p.archive.Plan(ctx, archive.Request{Database: c.Name, Family: c.Family, At: p.request.At})
		if failure, ok := errors.AsType[*archive.PlanError](err); ok {
			c.Failure = withProblems(c.Failure, failure.Problems)
		} else if err != nil {
			return err
		}
	}

	return nil
}

// withProblems returns the text of a failure, and the objects that can have caused it.
func withProblems(failure string, problems []*archive.Problem) string {
	if len(problems) == 0 {
		return failure
	}

	return failure + "; " + archive.SummarizeProblems(problems)
}

func (c *candidate) describeUnreachable() string {
	return withProblems(c.unreachable.Unreachable.Error(), c.unreachable.Problems)
}

// explainEmptyArchive says why no database can be restored from the archive at any moment.
func (p *planner) explainEmptyArchive(ctx context.Context, problems []*archive.Problem) error {
	folders, err := p.archive.FoldersWithoutManifests(ctx, time.Time{}, nil)
	if err != nil {
		return err
	}

	if len(folders) > 0 {
		return newRefusal(
			backup.ObstacleArchive,
			"archive "+p.Archive+" has backup files, but has lost their manifests: "+ListNames(folders),
			"put its folder catalog/ back from an earlier object version or a copy of the bucket; or name another archive, "+
				"and then download the files in its folder data/, and give them to the command database import",
		)
	}

	return newRefusal(backup.ObstacleArchive,
		withProblems("archive "+p.Archive+" has no backup of any database", problems), "name another archive")
}

// explainNoDatabase says why the archive has no database at the requested moment.
func (p *planner) explainNoDatabase(ctx context.Context) error {
	all, problems, err := p.archive.Databases(ctx)
	if err != nil {
		return err
	}

	all = slices.DeleteFunc(all, p.isSystemDatabase)
	if len(all) == 0 {
		return p.explainEmptyArchive(ctx, problems)
	}

	first := slices.MinFunc(all, func(a, b archive.Listed) int { return a.First.Compare(b.First) }).First

	return newRefusal(backup.ObstacleTime,
		fmt.Sprintf("%s is before the first backup in archive %s", humanize.Exact(p.request.At), p.Archive),
		"choose a time after "+humanize.Exact(first))
}

// existingDatabases returns those of the archive's databases that the server had at the requested moment. Backups alone
// cannot tell a dropped database from one whose backups have failed. So the server set, in which the server has
// recorded its databases, decides wherever it can. Excluded and dropped databases are noted in the plan, and the slice
// listed is sorted in place.
func (p *planner) existingDatabases(listed []archive.Listed) []*candidate {
	// Of two databases with one name, the group's or else the primary's comes first.
	slices.SortStableFunc(listed, func(a, b archive.Listed) int { return p.locationRank(a) - p.locationRank(b) })

	var candidates []*candidate
	var dropped []string
	for _, database := range listed {
		// p.Set is the key of the server set, or "" if the archive has none. inSet is true if it lists the database.
		entry, inSet := p.findInServerSet(database)
		switch {
		case entry.Excluded: // Its backups are from before it was excluded.
		case database.Staged && !inSet && p.Set != "": // It is the temporary name of a restored database.
		case hasCandidateNamed(candidates, database.Name):
			p.addNote("%s had another database %s outside the group, which is not restored",
				database.Server, database.Name)
		case !inSet && p.wasDropped(database):
			dropped = append(dropped, database.Name)
		default:
			candidates = append(candidates, p.newCandidate(database, entry, inSet))
		}
	}

	candidates = p.addDatabasesWithoutBackup(candidates)

	dropped = slices.DeleteFunc(dropped, func(name string) bool { return hasCandidateNamed(candidates, name) })
	if len(dropped) > 0 && len(p.request.Databases) == 0 {
		p.addNote("these databases had been dropped or renamed by then, and are not restored: %s", ListNames(dropped))
	}

	return candidates
}

func hasCandidateNamed(candidates []*candidate, name string) bool {
	return slices.ContainsFunc(candidates, func(c *candidate) bool { return c.Name == name })
}

// wasDropped reports whether a database had been dropped by the requested moment. The caller has found that the server
// set, in which the server has recorded its databases, does not list it.
func (p *planner) wasDropped(database archive.Listed) bool {
	if database.Stale { // Its backups ended long before those of the other databases.
		return true
	}

	// The set proves it only for a database that its server can see, and only if the set was written after the
	// database's last backup and not after the requested moment.
	setCoversDatabase := p.Set != "" && p.locationRank(database) < rankOnOtherReplica

	return setCoversDatabase && database.Last.Before(p.objects.Time) && !p.isServerSetTooNew()
}

// addDatabasesWithoutBackup accounts for the databases that the server had, but of which the archive has no backup.
// Those that were excluded from backups or not online are recorded in p.Excluded. The others are appended to the
// candidates with a failure, so that the user learns of them.
func (p *planner) addDatabasesWithoutBackup(candidates []*candidate) []*candidate {
	// A list of databases from after the requested moment does not show which ones existed then.
	if p.isServerSetTooNew() {
		return candidates
	}

	for _, entry := range p.objects.Databases {
		isSame := func(c *candidate) bool { return c.Name == entry.Name || strings.EqualFold(c.Family, entry.Family) }
		if p.isGroupSystemDatabase(entry.Name) || slices.ContainsFunc(candidates, isSame) {
			continue
		}

		if entry.Excluded || entry.Family == "" {
			p.Excluded = append(p.Excluded, archive.Database{Name: entry.Name, Family: entry.Family})
			continue
		}

		candidates = append(candidates, &candidate{
			Database: Database{
				Name:    entry.Name,
				Family:  entry.Family,
				Failure: "it existed, but the archive has no backup of it from that time",
			},
		})
	}

	return candidates
}

// The results of locationRank. Of two databases with one name, the one with the lower rank is restored.
const (
	rankInGroup        = iota
	rankOnSetReplica   // outside the group, on the replica that wrote the server set
	rankOnOtherReplica // outside the group, on any other replica
)

// isServerSetTooNew reports whether the server set, which records the server's databases, was written after the
// requested moment. It then says little about which databases existed at that moment.
func (p *planner) isServerSetTooNew() bool {
	return !p.request.At.IsZero() && p.objects.Time.After(p.request.At)
}

// locationRank ranks a database by where it was: in the group, or outside it on one of the replicas. Of two databases
// with the same name, the one with the lower rank is restored.
func (p *planner) locationRank(database archive.Listed) int {
	switch database.Server {
	case "":
		return rankInGroup
	case p.objects.Replica:
		return rankOnSetReplica
	}

	return rankOnOtherReplica
}

// findInServerSet returns what the server has recorded about a database of the archive, and whether it has recorded it
// at all.
func (p *planner) findInServerSet(database archive.Listed) (serverset.Database, bool) {
	for _, entry := range p.objects.Databases {
		if entry.Name == database.Name && (entry.Family == "" || strings.EqualFold(entry.Family, database.Family)) {
			return entry, true
		}
	}

	return serverset.Database{}, false
}

// newCandidate begins the plan for one database of the archive. entry is what the server has recorded about the
// database, such as its owner. inSet is false if there is no such record.
func (p *planner) newCandidate(database archive.Listed, entry serverset.Database, inSet bool) *candidate {
	c := &candidate{
		Database: Database{Name: database.Name, Family: database.Family, Server: database.Server, Owner: entry.Owner},
	}

	// A database that has just joined the group is still outside in either the archive or the set, so both must agree.
	mayBeGroup := p.objects.Group != "" || p.Set == ""
	c.Outside = database.Server != "" && !entry.Grouped && mayBeGroup

	if inSet && entry.Trusted {
		c.notes = []string{database.Name + " had TRUSTWORTHY or DB_CHAINING on, which a restore turns off"}
	}

	return c
}

// selectRequested returns the databases that the request names, or all. One that was dropped can be named too.
func (p *planner) selectRequested(candidates []*candidate, listed []archive.Listed) ([]*candidate, error) {
	if len(p.request.Databases) == 0 {
		return candidates, nil
	}

	p.Excluded = nil // The plan reports excluded databases only if all databases are requested.
	var chosen []*candidate
	for _, name := range p.request.Databases {
		candidateIndex := slices.IndexFunc(candidates, func(c *candidate) bool {
			return c.Name == name && c.Failure == ""
		})
		listedIndex := slices.IndexFunc(listed, func(l archive.Listed) bool { return l.Name == name })
		switch {
		case candidateIndex >= 0:
			chosen = append(chosen, candidates[candidateIndex])
		case listedIndex >= 0:
			// The archive has backups of it, but it is no candidate, as when it was dropped. It is planned without the
			// server's record of it.
			chosen = append(chosen, p.newCandidate(listed[listedIndex], serverset.Database{}, false))
		default:
			var names []string
			for _, l := range listed {
				names = append(names, l.Name)
			}

			return nil, newRefusal(
				backup.ObstacleDatabase,
				fmt.Sprintf("archive %s has no backup of a database %s from that time", p.Archive, name),
				"it has "+ListNames(names),
			)
		}
	}

	return chosen, nil
}

// forEachCandidate calls visit for the candidates that have not failed, several at once, and returns the first error.
func forEachCandidate(
	ctx context.Context,
	candidates []*candidate,
	visit func(context.Context, *candidate) error,
) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(plansAtOnce)

	for _, c := range candidates {
		if c.Failure == "" {
			group.Go(func() error { return visit(ctx, c) })
		}
	}

	return group.Wait()
}

// finishPlan puts the candidates into the plan, the largest first, with their notes and certificates. It refuses a plan
// that restores no database.
func (p *planner) finishPlan(ctx context.Context, candidates []*candidate) error {
	slices.SortStableFunc(candidates, func(a, b *candidate) int {
		return cmp.Or(cmp.Compare(b.FileBytes, a.FileBytes), cmp.Compare(a.Name, b.Name))
	})

	for _, c := range candidates {
		if c.unreachable != nil {
			c.Failure = c.describeUnreachable()
		}

		p.Databases = append(p.Databases, c.Database)
		p.Notes = append(p.Notes, c.notes...)
	}

	var newestServerSet string
	for _, c := range candidates {
		newestServerSet = max(newestServerSet, c.lastSet.ServerSet)
	}

	if err := p.noteLostServerSet(ctx, newestServerSet); err != nil {
		return err
	}

	p.noteShortfalls(candidates)
	p.prependSummaryNotes(candidates)

	switch {
	case len(candidates) == 0:
		return newRefusal(backup.ObstacleDatabase, "all databases in archive "+p.Archive+" had been dropped by then",
			"choose an earlier time")
	case !slices.ContainsFunc(candidates, func(c *candidate) bool { return c.Failure == "" }):
		return newRefusal(backup.ObstacleArchive,
			"no database in archive "+p.Archive+" can be restored: "+candidates[0].Name+": "+candidates[0].Failure,
			"name another archive")
	}

	return p.loadNeededCertificates(ctx, candidates)
}

// noteShortfalls says which commits the databases lack because of unusable backups. A rule of the bucket can have hit
// all databases, so only the first few get a sentence each.
func (p *planner) noteShortfalls(candidates []*candidate) {
	const maxSentences = 5

	var sentences, others []string
	for _, c := range candidates {
		switch {
		case c.shortfall == nil || c.Failure != "":
		case len(sentences) < maxSentences:
			sentences = append(sentences, c.shortfall.String())
		default:
			others = append(others, fmt.Sprintf("%s (%s)", c.Name, humanize.Exact(c.shortfall.From)))
		}
	}

	if len(others) > 0 {
		sentences = append(sentences, "these databases have unusable backups too, which backup list names, "+
			"and lack any commits after the given time: "+ListNames(others))
	}

	p.Lacks = append(sentences, p.Lacks...)
}

// prependSummaryNotes begins the notes with the databases that are encrypted, end early or late, or are excluded.
func (p *planner) prependSummaryNotes(candidates []*candidate) {
	var unproven, later, simple, withoutLogs, encrypted, excluded []string
	for _, c := range candidates {
		// Even the newest backup of the archive can be hours older than the last commit of a SIMPLE database.
		isLatestOfSimple := p.request.At.IsZero() && c.lastSet.RecoveryModel == chain.Simple
		endsEarly := c.Failure == "" && (c.Until.Before(p.Until) || isLatestOfSimple) && p.request.Backup == ""
		withCertainEnd := fmt.Sprintf("%s (%s)", c.Name, humanize.Exact(c.lastSet.End))
		withEnd := fmt.Sprintf("%s (%s)", c.Name, humanize.Exact(c.Until))

		endsLater := c.Failure == "" && c.Until.After(p.Until) && p.request.Backup == ""
		if endsLater && c.shortfall == nil {
			later = append(later, withEnd)
		}

		switch {
		case !endsEarly, c.shortfall != nil: // A shortfall has a note of its own.
		case c.lastSet.RecoveryModel == chain.Simple:
			simple = append(simple, withCertainEnd)
		case !c.endsWithLog:
			withoutLogs = append(withoutLogs, withCertainEnd)
		default:
			// The archive does not tell an idle database from one whose log backups have failed, or that was switched
			// to SIMPLE recovery.
			unproven = append(unproven, withEnd)
		}

		if c.Encrypted && p.request.lacksKey() {
			encrypted = append(encrypted, c.Name)
		}
	}

	for _, database := range p.Excluded {
		excluded = append(excluded, database.Name)
	}

	whyExcluded := "were excluded from backups or not online"
	if p.request.Backup != "" {
		whyExcluded = "are not in backup " + p.request.Backup
	}

	prepend := func(names []string, text string) {
		if len(names) > 0 {
			p.Notes = slices.Insert(p.Notes, 0, text+": "+ListNames(names))
		}
	}

	prepend(excluded, "these databases "+whyExcluded+", and are not restored")
	prepend(later, "these databases cannot stop at the common moment, and end later than the others, at the given time")
	prepend(unproven, "the log backups of these databases end at the given time. It is unknown whether they had "+
		"later commits, which would be missing")
	prepend(withoutLogs, "these databases have no later log backup, and lack all commits after the given time")
	prepend(simple, "these databases are in SIMPLE recovery, and lack all commits after the given time")
	prepend(encrypted, "these databases are encrypted, and cannot be restored without the recovery key or "+
		"their certificates")
}
