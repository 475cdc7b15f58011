package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// pruneNamedBackups deletes the documents of the named backups that have expired, and records the sets
// that the others need.
func (p *pruner) pruneNamedBackups(ctx context.Context) error {
	documents, err := p.readAllNamed(ctx)
	if err != nil {
		return err
	}

	// A listing that omits a known name can omit others too.
	if len(p.unlistedNames) > 0 {
		return fmt.Errorf("all backups stay while the store's listing omits %s", p.Key(namedKey(p.unlistedNames[0])))
	}

	p.rememberNames(ctx, documents)

	p.prefixesOfNamedSets = map[string]bool{}
	deletes := p.newDeleter(ctx, p.Confirm)

	for _, named := range documents {
		if named.KeepUntil.Before(p.Now) {
			deletes.startDelete("", store.Object{Key: namedKey(named.Name)})
			continue
		}

		if named.isKept() {
			p.keptBackups = append(p.keptBackups, named)
		}

		p.namedTimes = append(p.namedTimes, named.Taken)
		for i := range named.Sets {
			p.prefixesOfNamedSets[dataPrefix(named.Sets[i].entry.folder, named.Sets[i].entry.stem)] = true
		}
	}

	return deletes.waitAndAddTo(&p.result)
}

// rememberNames gives the index the names that have not expired. A failure does not end the run, because a full store
// needs the deletions.
func (p *pruner) rememberNames(ctx context.Context, documents []Named) {
	var names []string
	for i := range documents {
		if !documents[i].KeepUntil.Before(p.Now) {
			names = append(names, documents[i].Name)
		}
	}

	if err := p.updateNameIndex(ctx, p.index, names); err != nil && !errors.Is(err, ErrExists) {
		p.result.Notes = append(p.result.Notes, "cannot update the index of named backups: "+err.Error())
	}
}

// readAllNamed returns the documents of all named backups. It fails if one is lost or cannot be read, because that
// backup can need any set.
func (p *pruner) readAllNamed(ctx context.Context) (_ []Named, err error) {
	if p.index, err = p.readNameIndex(ctx); err != nil {
		return nil, err
	}

	listedNames, err := p.NamedBackupNames(ctx)
	if err != nil {
		return nil, err
	}

	if p.unlistedNames, err = p.findUnlistedNames(ctx, p.index, listedNames); err != nil {
		return nil, err
	}

	names := slices.Concat(listedNames, p.unlistedNames)
	dates := KeptDates{}

	documents, err := p.readDocuments(ctx, names, dates)
	if err != nil {
		return nil, err
	}

	unlistedKept, err := p.findUnlistedKept(ctx, dates, names)
	if err != nil {
		return nil, err
	}

	// A listing can miss an object, so a document counts as lost only after a request by name.
	unlisted, err := p.readDocuments(ctx, unlistedKept, dates)
	p.unlistedNames = append(p.unlistedNames, unlistedKept...)

	return append(documents, unlisted...), err
}

// readDocuments reads the documents of named backups, and moves what they say about kept backups to dates. It adds
// each kept backup whose document is missing or damaged to the result.
func (p *pruner) readDocuments(ctx context.Context, names []string, dates KeptDates) ([]Named, error) {
	var (
		documents []Named
		firstErr  error
	)

	for _, name := range names {
		named, err := p.readNamed(ctx, name)
		if err == nil {
			dates.addFrom(named)
			named.Earlier = nil // Hundreds of documents repeat nearly the same list.
			documents = append(documents, named)

			continue
		}

		if firstErr == nil {
			firstErr = fmt.Errorf("all backups stay until backup %s can be read or is released: %w", name, err)
		}

		if !isDamage(err) {
			break
		}

		if backup.PeriodOfName(name) != "" {
			p.result.Lost = append(p.result.Lost, LostBackup{Name: name, Why: err.Error()})
		}
	}

	return documents, firstErr
}

// spareUnnamedBackups records the sets that are still to get a name, like those of a named backup.
func (p *pruner) spareUnnamedBackups() error {
	for _, full := range p.Unnamed {
		set, err := parseManifestKey(full.Manifest)
		if err != nil {
			return err
		}

		p.namedTimes = append(p.namedTimes, set.finishTime())
		p.prefixesOfNamedSets[dataPrefix(set.folder, set.stem)] = true
	}

	return nil
}
