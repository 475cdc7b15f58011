package archive

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/keep"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// keepRequest is the [Named.Request] of the weekly, monthly and yearly backups.
const keepRequest = "spec.backup.keep"

// KeepRequest says what [Archive.NameKeptBackups] works on.
type KeepRequest struct {
	keep.Situation
	// Databases are those that the caller backs up, without their Fulls.
	Databases []keep.Database
	// ChecksDates also extends the backups that were kept under a lower count. That reads all their documents.
	ChecksDates bool
	// SparesIfRefused makes it no failure that the store refuses a name. The backups then count as [Kept.Unnamed], so
	// that the retention can make room for their name.
	SparesIfRefused bool
	// Confirm is called before each name is written. It must prove that the caller is still the primary.
	Confirm func(context.Context) error
}

// Kept is what [Archive.NameKeptBackups] did and found.
type Kept struct {
	// NewNames are the names that it has given.
	NewNames []string
	// Unnamed are the backups that still wait for their name. Pass them to [Archive.Prune].
	Unnamed []keep.Full
	// Gaps says which databases the backup of a period lacks.
	Gaps []Gap
	// IsSettled is false if the mere passing of time can change the result.
	IsSettled bool
}

// Gap is a database that has no full backup in a period in which others have one.
type Gap struct {
	Period   keep.Period
	Database keep.Database
}

// NameKeptBackups makes named backups of the first full backups of each week, month and year, as far as the policy asks
// for that. All that it needs to know of earlier calls is in the archive, so another primary can continue at any point.
// It writes nothing unless a name is due.
func (a *Archive) NameKeptBackups(ctx context.Context, request KeepRequest) (Kept, error) {
	kinds := keep.KindsOf(request.Policy)
	if len(kinds) == 0 {
		return Kept{IsSettled: true}, nil
	}

	names, err := a.listPeriodNames(ctx)
	if err != nil {
		return Kept{}, err
	}

	n := &namer{
		reader:        a.newReader(),
		KeepRequest:   request,
		names:         names,
		fullsByFolder: map[string][]keep.Full{},
		result:        Kept{IsSettled: true},
	}

	for _, kind := range kinds {
		periods, err := n.findOpenPeriods(ctx, kind)
		if err != nil {
			return n.result, err
		}

		// The oldest comes first, because a name closes all periods before its own.
		for _, period := range slices.Backward(periods) {
			if err := n.namePeriod(ctx, period); err != nil {
				return n.result, fmt.Errorf("cannot keep %s: %w", period.Name(), err)
			}
		}
	}

	if request.ChecksDates {
		err = n.extendKeptBackups(ctx, kinds)
	}

	return n.result, err
}

// namer is the state of one call of [Archive.NameKeptBackups].
type namer struct {
	*reader
	KeepRequest
	names periodNames
	// fullsByFolder caches the listings of full backups.
	fullsByFolder map[string][]keep.Full
	result        Kept
	// wasRefused is true once the store has refused a name. No other follows, because it would close that period.
	wasRefused bool
}

// openPeriod is a period that can still get a name.
type openPeriod struct {
	keep.Period
	coverage
}

// findOpenPeriods returns the periods from the current one back to the last that has a name. If none has, the policy
// is new, and applies from the previous period on, whose backups may have waited for others until it ended.
func (n *namer) findOpenPeriods(ctx context.Context, kind keep.Kind) ([]openPeriod, error) {
	var periods []openPeriod

	for _, period := range n.RecentPeriods(kind) {
		covered, err := n.readCoverage(ctx, n.names, period)
		if err != nil {
			return nil, err
		}

		periods = append(periods, openPeriod{Period: period, coverage: covered})
		if covered.hasName {
			return periods, nil
		}
	}

	return periods[:2], nil
}

// namePeriod gives a name to the backups of a period that are ready for one, and records what is left to do.
func (n *namer) namePeriod(ctx context.Context, period openPeriod) error {
	uncovered := slices.DeleteFunc(slices.Clone(n.Databases), period.hasDatabase)

	choice, sets, err := n.chooseUsableFulls(ctx, period, uncovered)
	if err != nil {
		return err
	}

	for _, database := range choice.LeftOut {
		n.result.Gaps = append(n.result.Gaps, Gap{Period: period.Period, Database: database})
	}

	if !choice.IsReady {
		n.result.Unnamed = append(n.result.Unnamed, choice.Fulls...)
	}

	waitsForName := !choice.IsReady && len(choice.Fulls) > 0
	awaitsLatecomers := period.hasName && len(uncovered) > len(sets) && !n.HasEnded(period.Period)
	if waitsForName || awaitsLatecomers {
		n.result.IsSettled = false
	}

	if !choice.IsReady {
		return nil
	}

	if !n.wasRefused {
		if err := n.giveName(ctx, period.Period, sets); !n.putOffIfRefused(err) {
			return err
		}
	}

	n.result.Unnamed = append(n.result.Unnamed, choice.Fulls...)

	return nil
}

// putOffIfRefused reports whether err is a refusal of the store that leaves a name for a later call, and records that.
func (n *namer) putOffIfRefused(err error) bool {
	reason := store.ReasonOf(err)
	if !n.SparesIfRefused || (reason != store.ReasonFull && reason != store.ReasonUnavailable) {
		return false
	}

	n.wasRefused = true
	n.result.IsSettled = false

	return true
}

// giveName writes the document of a new kept backup.
func (n *namer) giveName(ctx context.Context, period keep.Period, sets []chain.Set) error {
	earlier, err := n.readKeptDates(ctx)
	if err != nil {
		return err
	}

	maps.DeleteFunc(earlier, func(_ string, keepUntil time.Time) bool { return keepUntil.Before(n.Now) })

	// The name of a lost backup is not given again. That would hide the loss, and the new backup can lack a database.
	name := period.FreeName(func(name string) bool { return n.names.isTaken(name) || earlier.has(name) })

	if err := n.Confirm(ctx); err != nil {
		return err
	}

	document := Named{Name: name, Request: keepRequest, KeepUntil: n.KeepUntil(period), Earlier: earlier}
	if err := n.putNamedWithSets(ctx, document, sets); err != nil {
		return err
	}

	n.result.NewNames = append(n.result.NewNames, name)

	return nil
}

// chooseUsableFulls chooses the backups of a period. If they are ready for a name, it also returns their manifests. A
// backup whose manifest or file is lost gives way to the next one.
func (n *namer) chooseUsableFulls(
	ctx context.Context,
	period openPeriod,
	databases []keep.Database,
) (keep.Choice, []chain.Set, error) {
	for {
		for i := range databases {
			var err error
			if databases[i].Fulls, err = n.listFulls(ctx, databases[i]); err != nil {
				return keep.Choice{}, nil, err
			}
		}

		choice := n.Choose(period.Period, period.hasName, databases)
		if !choice.IsReady {
			return choice, nil, nil
		}

		sets, err := n.readUsableSets(ctx, choice.Fulls)
		if err != nil || len(sets) == len(choice.Fulls) {
			return choice, sets, err
		}
	}
}

// listFulls returns the full backups of a database, without those that are known to be unusable.
func (n *namer) listFulls(ctx context.Context, database keep.Database) ([]keep.Full, error) {
	folder := Database{Name: database.Name, Family: database.Family, Server: database.Server}.Folder()

	fulls, wasListed := n.fullsByFolder[folder]
	if !wasListed {
		dataBackups, err := n.listDataBackups(ctx, folder)
		if err != nil {
			return nil, err
		}

		for _, set := range dataBackups {
			if set.kind() == chain.Full && !set.hasFlag(flagDamaged) {
				fulls = append(fulls, keep.Full{Manifest: set.key, End: set.endTime()})
			}
		}
	}

	n.fullsByFolder[folder] = slices.DeleteFunc(fulls, func(full keep.Full) bool {
		manifest, wasRead := n.cachedManifest(full.Manifest)
		return wasRead && manifest == nil
	})

	return n.fullsByFolder[folder], nil
}

// readUsableSets returns the manifests of those full backups that the store has whole.
func (n *namer) readUsableSets(ctx context.Context, fulls []keep.Full) ([]chain.Set, error) {
	var sets []chain.Set

	for _, full := range fulls {
		listed, err := parseManifestKey(full.Manifest)
		if err != nil {
			return nil, err
		}

		manifest, err := n.readVerifiedManifest(ctx, &listed)
		if err != nil {
			return nil, err
		}

		if manifest != nil {
			sets = append(sets, *manifest)
		}
	}

	return sets, nil
}
