package database

import (
	"cmp"
	"context"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/foreign"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// importFromSource imports a database from an object store, which is an entry of the server's spec.sources. store is
// what --source-url describes, or nil. If the server has no such entry yet, it is added once the user accepts the plan.
func (im *importer) importFromSource(ctx context.Context, store *v1alpha1.StoreSpec) error {
	if err := im.loadAndCheck(ctx); err != nil {
		return err
	}

	store, isNewSource, err := im.resolveSource(ctx, store)
	if err != nil {
		return err
	}

	name := cmp.Or(im.newName, foreign.DatabaseNameIn(im.from.Database))
	plan := im.newPlan(name)
	plan.Add("from", "%s in %s, which is only read", cmp.Or(im.from.Path, "all files"), backups.Describe(store))

	if isNewSource {
		plan.Add("source",
			"%s is added to spec.sources of %s, and all who may write a SQLServerDatabase can import from it; "+
				"nothing restarts", im.from.Source, im.Name)
	}

	existing := findByDatabaseName(im.objects, name)
	startsImport := existing == nil || importPhase(existing) == v1alpha1.RestoreFailed

	if startsImport && !im.from.ReadAll {
		im.addUnreadFilesToPlan(ctx, plan, store, cmp.Or(foreign.DatabaseNameIn(im.from.Database), name))
	}

	im.addOutcomeToPlan(plan, name)

	entry := v1alpha1.SourceSpec{Name: im.from.Source, StoreSpec: *store}
	if isNewSource {
		if err := im.PlanServerSpec(plan, func(s *v1alpha1.ServerSpec) {
			s.Sources = append(s.Sources, entry)
		}); err != nil {
			return err
		}
	}

	object, err := im.declareDatabase(ctx, name, plan, func() error {
		if !isNewSource {
			return nil
		}

		return im.addSource(ctx, entry)
	})
	if object == nil {
		return err
	}

	return im.followImport(ctx, object)
}

// resolveSource returns the store that --source names, and whether it must first be added to spec.sources.
// storeFromFlags is what --source-url describes, or nil. An existing entry is never changed, because other imports may
// use it.
func (im *importer) resolveSource(
	ctx context.Context,
	storeFromFlags *v1alpha1.StoreSpec,
) (_ *v1alpha1.StoreSpec, isNew bool, _ error) {
	sources := backups.Of(&im.Call).Spec.Sources
	i := slices.IndexFunc(sources, func(source v1alpha1.SourceSpec) bool { return source.Name == im.from.Source })
	switch {
	case i >= 0 && storeFromFlags != nil && !isSameStore(storeFromFlags, &sources[i].StoreSpec):
		return nil, false, exit.Errorf(exit.Conflict,
			"choose another name for --source, or leave out the flags --source-…",
			"%s has a source %s already, which is %s with other settings",
			im.Name, im.from.Source, backups.Describe(&sources[i].StoreSpec))
	case i >= 0:
		return &sources[i].StoreSpec, false, nil
	case storeFromFlags == nil:
		hints := []string{"declare it: add --source-url s3://BUCKET/PREFIX --source-secret SECRET"}
		for _, source := range sources {
			hints = append(hints, "or use --source "+source.Name+", which is "+backups.Describe(&source.StoreSpec))
		}

		return nil, false, exit.Errorf(
			exit.NotFound, joinLines(hints...), "%s has no source %s", im.Name, im.from.Source,
		)
	}

	warnings, err := backups.CheckReferences(ctx, im.Client, im.Factory.Program(), im.Namespace, storeFromFlags)
	for _, text := range warnings {
		im.progress.Warn("%s", text)
	}

	return storeFromFlags, true, err
}

// isSameStore reports whether two stores have the same location and Secret. It ignores what the API server fills in.
func isSameStore(a, b *v1alpha1.StoreSpec) bool {
	secret := func(s *v1alpha1.StoreSpec) v1alpha1.SecretReference {
		ref, _ := s.References()
		return *cmp.Or(ref, &v1alpha1.SecretReference{})
	}

	return backups.Describe(a) == backups.Describe(b) && secret(a) == secret(b)
}

// addSource appends an entry to the server's spec.sources.
func (im *importer) addSource(ctx context.Context, source v1alpha1.SourceSpec) error {
	return im.PatchServer(ctx, "add a source to", func(view server.View) error {
		view.ServerSpec().Sources = append(view.ServerSpec().Sources, source)
		return nil
	})
}

func (im *importer) newPlan(name string) *change.Plan {
	return &change.Plan{
		Title: "Import database " + backups.Printable(name) + " into " + im.Namespace + "/" + im.Name,
		Level: change.Reversible,
	}
}

// addOutcomeToPlan adds the lines of the plan that are the same for files and for a source.
func (im *importer) addOutcomeToPlan(plan *change.Plan, name string) {
	printed := backups.Printable(name)
	switch {
	case im.from.Follow:
		plan.Add("result", "%s stays RESTORING and takes each new backup, until: %s",
			printed, im.Command("database cutover", im.Name, name))
	case im.Group != nil:
		plan.Add("result",
			"%s is restored on the primary, and joins the group in the recovery model FULL; "+
				"if that has a price, you are asked", printed)
	default:
		plan.Add("result", "%s is restored on %s", printed, im.Name)
	}

	if im.toMoment != nil {
		plan.Add("missing", "what was committed after %s, the moment of the download; logins and jobs",
			humanize.ExactIn(im.toMoment.Until(), im.Factory.Clock().Now().Location()))
	} else if !im.from.Follow {
		plan.Add("missing", "what the other server has committed after its newest backup; its logins and jobs")
	}

	plan.Detail("effect", "no downtime, and no database is overwritten")
	plan.Add("undo", "until it has finished: %s", im.Command("database cancel", im.Name, name))
}
