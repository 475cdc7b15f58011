package serverplan

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// crossCheck compares the plan of each database with what the rest of the archive shows. A copy of an archive can lack
// any object, so a database's own backups may show neither a failover nor that the database existed.
func (p *planner) crossCheck(ctx context.Context, candidates []*candidate, listed []archive.Listed) error {
	terms, undocumented, err := p.findTerms(ctx, candidates, listed)
	if err != nil {
		return err
	}

	// The plan of a database has already followed the term documents, and knows best when each term began for it.
	err = forEachCandidate(ctx, candidates, func(ctx context.Context, c *candidate) error {
		return p.stopBeforeFailover(ctx, c, undocumented)
	})
	if err != nil {
		return err
	}

	p.noteAbandonedCommits(candidates, terms)

	if len(p.request.Databases) > 0 {
		return nil
	}

	return p.noteMissingDatabases(ctx, listed, terms)
}

// CheckTermDocuments returns a [*Refusal] if the restore of one database to a moment may follow a primary that was
// replaced, because the archive lacks the document of a failover that other databases show.
func CheckTermDocuments(ctx context.Context, source *archive.Archive, at time.Time, restore chain.Restore) error {
	planned := &candidate{lastSet: restore.Steps[len(restore.Steps)-1].Set}
	if planned.lastSet.Epoch == 0 { // An instance has no terms.
		return nil
	}

	listed, _, err := source.DatabasesAt(ctx, at)
	if err != nil {
		return err
	}

	p := &planner{archive: source, request: Request{Recovery: backup.Recovery{At: at}}}

	_, undocumented, err := p.findTerms(ctx, []*candidate{planned}, listed)
	if err != nil {
		return err
	}

	for _, term := range undocumented {
		mayHaveAbandonedCommits := term.Forced || restore.Until.After(term.Since)
		if planned.endsInTermBefore(term) && mayHaveAbandonedCommits {
			return newRefusal(backup.ObstacleFile,
				"the archive lacks the record of the failover at "+humanize.Exact(term.Since)+
					", so these backups can have commits that it abandoned",
				"if this is a copy, let it finish; or choose a time before that failover")
		}
	}

	return nil
}

// findTerms returns the terms that had begun by the requested moment, in order, from the oldest in which a candidate
// ends. The second result has those of them that have no document, and are known from the manifests of any database.
func (p *planner) findTerms(
	ctx context.Context,
	candidates []*candidate,
	listed []archive.Listed,
) (terms, undocumented []chain.Term, err error) {
	var sets []chain.Set
	for _, c := range candidates {
		if c.lastSet.Epoch > 0 {
			sets = append(sets, c.lastSet)
		}
	}

	if len(sets) == 0 { // An instance has no terms.
		return nil, nil, nil
	}

	oldest := slices.MinFunc(sets, func(a, b chain.Set) int { return cmp.Compare(a.Epoch, b.Epoch) })

	documents, err := p.archive.Terms(ctx, oldest.Epoch)
	if err != nil {
		return nil, nil, err
	}

	for _, database := range listed {
		sets = append(sets, database.Newest)
	}

	for _, set := range sets {
		isTermOfSet := func(term chain.Term) bool { return term.Epoch == set.Epoch }

		isKnown := slices.ContainsFunc(documents, isTermOfSet) || slices.ContainsFunc(undocumented, isTermOfSet)
		if !isKnown && !set.TermSince.IsZero() {
			term := chain.Term{Epoch: set.Epoch, Since: set.TermSince, Forced: set.TermForced}
			undocumented = append(undocumented, term)
		}
	}

	terms = slices.Concat(documents, undocumented)

	return p.termsUntilRequestedTime(terms), p.termsUntilRequestedTime(undocumented), nil
}

// termsUntilRequestedTime sorts terms in place, and removes those that began after the requested moment.
func (p *planner) termsUntilRequestedTime(terms []chain.Term) []chain.Term {
	slices.SortStableFunc(terms, func(a, b chain.Term) int { return cmp.Compare(a.Epoch, b.Epoch) })

	return slices.DeleteFunc(terms, func(term chain.Term) bool {
		return !p.request.At.IsZero() && term.Since.After(p.request.At)
	})
}

// stopBeforeFailover plans a database again if its restore would follow a primary beyond the moment at which that was
// replaced.
func (p *planner) stopBeforeFailover(ctx context.Context, c *candidate, terms []chain.Term) error {
	for _, term := range terms {
		passesFailover := c.Until.After(term.Since) && c.lastSet.RestorableUntil().After(term.Since)
		if c.endsInTermBefore(term) && passesFailover {
			return p.planDatabaseAt(ctx, c, term.Since.Add(-time.Millisecond))
		}
	}

	return nil
}

func (c *candidate) endsInTermBefore(term chain.Term) bool {
	return c.unreachable == nil && c.lastSet.Epoch > 0 && c.lastSet.Epoch < term.Epoch
}

// noteAbandonedCommits names the databases whose backups end before a forced failover. Only a later backup could show
// which of their commits have survived it.
func (p *planner) noteAbandonedCommits(candidates []*candidate, terms []chain.Term) {
	namesByFailover := make([][]string, len(terms))
	for _, c := range candidates {
		i := slices.IndexFunc(terms, func(term chain.Term) bool {
			endsBefore := c.endsInTermBefore(term) && !c.Until.After(term.Since)
			return term.Forced && endsBefore && mayHaveDatabase(term, c.Family)
		})
		if i >= 0 && !c.warnsOfLoss {
			namesByFailover[i] = append(namesByFailover[i], c.Name)
		}
	}

	for i, names := range namesByFailover {
		if len(names) > 0 {
			p.addNote(
				"these databases end before the forced failover at %s, and can have commits that it abandoned: %s",
				humanize.Exact(terms[i].Since), ListNames(names),
			)
		}
	}
}

// mayHaveDatabase reports whether a term began with a database of a family, or does not say with which it began.
func mayHaveDatabase(term chain.Term, family string) bool {
	return len(term.Databases) == 0 || slices.ContainsFunc(term.Databases, func(database chain.TermDatabase) bool {
		return database.Family == "" || strings.EqualFold(database.Family, family)
	})
}

// noteMissingDatabases names the databases that neither a manifest nor the server set shows, but a backup file or a
// term document does.
func (p *planner) noteMissingDatabases(ctx context.Context, listed []archive.Listed, terms []chain.Term) error {
	known := slices.Clone(listed)
	if !p.isServerSetTooNew() {
		for _, entry := range p.objects.Databases {
			known = append(known, archive.Listed{Database: archive.Database{Name: entry.Name, Family: entry.Family}})
		}
	}

	var names []string
	for _, term := range terms {
		// A later server set knows better, because the database may have been dropped since.
		if !p.isServerSetTooNew() && p.objects.Time.After(term.Since) {
			continue
		}

		for _, database := range term.Databases {
			isKnown := slices.ContainsFunc(known, func(other archive.Listed) bool {
				return other.Name == database.Database || strings.EqualFold(other.Family, database.Family)
			})
			if !isKnown && !p.isGroupSystemDatabase(database.Database) {
				missing := archive.Database{Name: database.Database, Family: database.Family}
				known = append(known, archive.Listed{Database: missing})
				names = append(names, missing.Name)
			}
		}
	}

	folders, err := p.archive.FoldersWithoutManifests(ctx, p.request.At, known)
	if err != nil {
		return err
	}

	for _, folder := range folders {
		names = append(names, "the one in data/"+folder)
	}

	if len(names) > 0 {
		p.addLack("the archive shows databases of which it has no whole backup from that time, "+
			"and which are not restored: %s", ListNames(names))
	}

	return nil
}
