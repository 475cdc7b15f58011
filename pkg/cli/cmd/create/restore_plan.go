package create

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// reachTimeout is how long this machine tries to reach the store. Often only the pods can.
const reachTimeout = 10 * time.Second

// showPlan plans the restore as the instance manager will, if this machine can read the store.
func (o *options) showPlan(ctx context.Context, c client.Reader) error {
	from := o.group.RestoreFrom

	s, err := backups.OpenAsPods(ctx, c, o.group.Namespace, &from.Store)
	if err == nil {
		err = probeStore(ctx, s)
	}

	switch reason := store.ReasonOf(err); {
	case ctx.Err() != nil:
		return ctx.Err()
	case reason == store.ReasonKey, reason == store.ReasonNoBucket, reason == store.ReasonRegion:
		return exit.With(exit.Of(backups.Explain(err)),
			"check --restore-from, --restore-region and the Secret in --restore-secret", err)
	case err != nil:
		o.printWarning("no plan is shown, because this machine cannot read the store (%v); "+
			"the server checks everything before it restores", err)

		return nil
	}

	request := serverplan.Request{
		Namespace: o.group.Namespace,
		Name:      o.group.Name,
		Key:       o.key,
		Recovery: backup.Recovery{
			Archive:        from.Archive,
			Server:         from.Server,
			Databases:      from.Databases,
			IgnoredArchive: o.group.IgnoredArchive,
		},
	}

	request.Contained = ag.ContainedIf(o.group.Contained,
		(&v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Name: o.group.Name}}).TSQLName())
	request.At, _ = time.Parse(time.RFC3339, from.PointInTime) // zero if there is none
	if name, named := strings.CutPrefix(from.PointInTime, backup.NamePrefix); named {
		request.Backup = name
	}

	// it takes longer with each database, and each request has a deadline
	plan, objects, err := serverplan.Make(ctx, s, request)
	if err != nil {
		return explainPlanError(err)
	}

	if err := o.checkRoom(plan); err != nil {
		return err
	}

	if o.quiet {
		return nil
	}

	return o.printPlan(plan, objects)
}

// probeStore sends one request.
func probeStore(ctx context.Context, s store.Store) error {
	ctx, cancel := context.WithTimeout(ctx, reachTimeout)
	defer cancel()

	for _, err := range s.List(ctx, store.Query{Folders: true}) {
		return err
	}

	return nil
}

// fitsOnVolume leaves a tenth of the volume free, as the instance manager does.
func fitsOnVolume(bytes int64, storage string) bool {
	size := resource.MustParse(storage)
	return bytes <= size.Value()-size.Value()/10
}

func explainPlanError(err error) error {
	r, ok := errors.AsType[*serverplan.Refusal](err)
	switch {
	case !ok:
		return backups.Explain(err)
	case r.Newer != "":
		return exit.Errorf(exit.Refused,
			fmt.Sprintf(
				"restore that one with --restore-archive %[1]s, or the older one with --restore-ignore-archive %[1]s",
				r.Newer,
			), "%s", r.Message)
	case r.Reason == backup.ObstacleArchive, r.Reason == backup.ObstacleDatabase:
		return exit.Errorf(exit.NotFound, r.Remedy, "%s", r.Message)
	}

	return exit.Errorf(exit.Refused, r.Remedy, "%s", r.Message)
}

func (o *options) printPlan(plan serverplan.Plan, objects serverplan.Objects) error {
	w, now, from := o.streams.ErrOut, o.factory.Clock().Now(), o.group.RestoreFrom
	download, files := plan.Bytes()
	fmt.Fprintf(w, "Restore of %s from archive %s in %s\n", o.group.Name, plan.Archive, backups.Describe(&from.Store))
	fmt.Fprintf(w, "  Moment     %s, %s ago\n",
		humanize.Stamp(plan.Until, now.Location()), humanize.Age(now.Sub(plan.Until)))

	more := "   (-v lists them)"
	if o.verbose {
		more = ""
	}

	fmt.Fprintf(w, "  Databases  %d: %s to download, %s on each server%s\n",
		len(plan.Databases), humanize.Size(download), humanize.Size(files), more)

	if names := objects.Administrators(); len(names) > 0 {
		fmt.Fprintf(w, "  Admins     %s\n", backups.Printable(strings.Join(names, ", ")))
	}

	fmt.Fprintf(w, "  Server     %s\n", o.describeServerObjects(objects))

	if b := o.group.Backup; b == nil {
		fmt.Fprintf(w, "  Backups    none; to back up to this store, add --%s\n", backups.SameStoreFlag)
	} else if b.Managed() {
		fmt.Fprintf(w, "  Backups    go to a new archive in %s; %s is only read\n",
			backups.Describe(b.Store), plan.Archive)
	}

	if err := o.printDatabases(plan); err != nil {
		return err
	}

	for _, d := range plan.Databases {
		if d.Failure != "" {
			o.printWarning("%s cannot be restored, so the server will wait for your decision: %s",
				backups.Printable(d.Name), backups.Printable(d.Failure))
		}
	}

	if b := o.group.Backup; b.Managed() &&
		!b.Encrypts() &&
		slices.ContainsFunc(plan.Databases, func(d serverplan.Database) bool { return d.Encrypted }) {
		o.printWarning("the source has encrypted backups or TDE; without --encrypt-backups, " +
			"the new backups are encrypted " +
			"only by TDE, where a database has it")
	}

	if o.key == nil && from.RecoveryKeySecretRef != nil {
		return nil // the notes assume that there is no key
	}

	for _, note := range o.takeNewNotes(plan.Notes) {
		o.printWarning("%s", backups.Printable(note))
	}

	return nil
}

// printDatabases lists each database with -v, and otherwise only those that stop before the moment of the plan.
func (o *options) printDatabases(plan serverplan.Plan) error {
	w, zone := o.streams.ErrOut, o.factory.Clock().Now().Location()

	var rows [][]string
	var earlier []string
	for _, d := range plan.Databases {
		if d.Failure != "" {
			continue
		}

		name := backups.Printable(d.Name)

		until := humanize.Stamp(d.Until, zone)
		rows = append(rows, []string{name, until, humanize.Size(d.Bytes), humanize.Size(d.FileBytes)})
		if d.Until.Unix() < plan.Until.Unix() {
			earlier = append(earlier, name+" ("+until+")")
		}
	}

	if o.verbose {
		fmt.Fprintln(w)
		defer fmt.Fprintln(w)

		return ui.WriteTable(w, []string{"DATABASE", "RESTORED TO", "DOWNLOAD", "SIZE"}, rows)
	}

	if len(earlier) > 0 {
		fmt.Fprintf(w, "  Earlier    these end before that moment, as idle databases do: %s\n",
			serverplan.Some(earlier))
	}

	return nil
}

func (o *options) describeServerObjects(objects serverplan.Objects) string {
	logins := 0
	for _, l := range objects.AllLogins() {
		if l.Kind != ag.LoginRole {
			logins++
		}
	}

	from := o.group.RestoreFrom
	if from.RecoveryKeySecretRef == nil {
		return humanize.Count(logins, "login") + " without passwords; for those, add --recovery-key-file"
	}

	jobs := humanize.Count(objects.Jobs, "job")
	if objects.Jobs > 0 && from.Jobs != v1alpha1.JobsEnabled {
		jobs += " (disabled)"
	}

	return fmt.Sprintf(
		"%s, %s, %s", humanize.Count(logins, "login"), jobs, humanize.Count(objects.Certificates, "certificate"),
	)
}
