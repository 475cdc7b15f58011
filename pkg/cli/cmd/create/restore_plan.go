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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// storeProbeTimeout is how long this machine tries to reach the store. Often only the pods can.
const storeProbeTimeout = 10 * time.Second

// showPlan reads the archive from this machine, and prints what the restore will bring back. It refuses a restore that
// is impossible or does not fit on the volumes. If this machine cannot read the store, it only warns, because often
// only the pods can.
func (o *options) showPlan(ctx context.Context, kube client.Reader) error {
	from := o.settings.RestoreFrom

	opened, err := backups.OpenAsPods(ctx, kube, o.settings.Namespace, &from.Store)
	if err == nil {
		err = probeStore(ctx, opened)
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
		Namespace:    o.settings.Namespace,
		Name:         o.settings.Name,
		IsBasicGroup: !o.isInstance && o.settings.IsBasic(),
		Key:          o.recoveryKey,
		ServerHasKey: from.RecoveryKeySecretRef != nil,
		Recovery: backup.Recovery{
			Archive:        from.Archive,
			Server:         from.Server,
			Databases:      from.Databases,
			Follow:         from.Follow,
			IgnoredArchive: o.settings.IgnoredArchive,
		},
	}

	// This object serves only to derive the name that the new group gets in T-SQL.
	group := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Name: o.settings.Name}}

	request.Contained = ag.ContainedIf(o.settings.Contained, group.TSQLName())
	request.At, _ = time.Parse(time.RFC3339, from.PointInTime) // zero if there is none
	if name, named := strings.CutPrefix(from.PointInTime, backup.NamePrefix); named {
		request.Backup = name
	}

	// Planning has no overall time limit, because it takes longer with each database. Each request has its own.
	plan, objects, err := serverplan.Make(ctx, opened, request)
	if err != nil {
		return explainPlanError(err)
	}

	if err := o.checkRestoreFits(plan); err != nil {
		return err
	}

	if plan.SourceEncrypts() {
		o.inheritEncryption()
	}

	if o.quiet {
		return nil
	}

	return o.printPlan(plan, objects)
}

// inheritEncryption writes into the manifest that the new server encrypts its backups, as its source did. The operator
// would do so anyway, but the checks of the recovery key go by the manifest.
func (o *options) inheritEncryption() {
	policy := o.settings.Backup

	if server.CanInheritEncryption(
		&v1alpha1.ServerSpec{Edition: v1alpha1.Edition(o.settings.Edition), Backup: policy},
	) {
		policy.Encryption = true
	} else if policy.Managed() &&
		!policy.IgnoreSourceEncryption {
		o.printWarning("the source encrypts its backups, and the edition %s cannot", o.settings.Edition)
	}
}

// probeStore sends one request to find out whether this machine can read the store.
func probeStore(ctx context.Context, opened store.Store) error {
	ctx, cancel := context.WithTimeout(ctx, storeProbeTimeout)
	defer cancel()

	// The first entry of the listing is enough. An empty store has none, and is readable too.
	for _, err := range opened.List(ctx, store.Query{Folders: true}) {
		return err
	}

	return nil
}

// fitsOnVolume reports whether the bytes leave a tenth of the volume free, as the instance manager requires.
func fitsOnVolume(bytes int64, storage string) bool {
	size := resource.MustParse(storage)
	return bytes <= size.Value()-size.Value()/10
}

// explainPlanError gives the error of a restore plan its exit code and its hint.
func explainPlanError(err error) error {
	refusal, isRefusal := errors.AsType[*serverplan.Refusal](err)
	switch {
	case !isRefusal:
		return backups.Explain(err)
	case refusal.Newer != "": // The store has a newer archive than the chosen one.
		return exit.Errorf(exit.Refused,
			fmt.Sprintf(
				"restore that one with --restore-archive %[1]s, or the older one with --restore-ignore-archive %[1]s",
				refusal.Newer,
			), "%s", refusal.Message)
	case refusal.Reason == backup.ObstacleArchive, refusal.Reason == backup.ObstacleDatabase:
		return exit.Errorf(exit.NotFound, refusal.Remedy, "%s", refusal.Message)
	}

	return exit.Errorf(exit.Refused, refusal.Remedy, "%s", refusal.Message)
}

// printPlan prints what the restore brings back, and warns of what it cannot.
func (o *options) printPlan(plan serverplan.Plan, objects serverplan.Objects) error {
	out := o.streams.ErrOut
	now := o.factory.Clock().Now()
	from := o.settings.RestoreFrom
	download, files := plan.Bytes()
	fmt.Fprintf(out, "Restore of %s from archive %s in %s\n",
		o.settings.Name, plan.Archive, backups.Describe(&from.Store))
	fmt.Fprintf(out, "  Moment     %s\n", describePlannedMoments(plan, now))

	verboseHint := "   (-v lists them)"
	if o.verbose {
		verboseHint = ""
	}

	fmt.Fprintf(out, "  Databases  %d: %s to download, %s on each server%s\n",
		len(plan.Databases), humanize.Size(download), humanize.Size(files), verboseHint)

	if names := objects.Administrators(); len(names) > 0 {
		fmt.Fprintf(out, "  Admins     %s\n", backups.Printable(strings.Join(names, ", ")))
	}

	fmt.Fprintf(out, "  Server     %s\n", o.describeServerObjects(objects))

	if policy := o.settings.Backup; policy == nil {
		fmt.Fprintf(out, "  Backups    none; to back up to this store, add --%s\n", backups.SameStoreFlag)
	} else if policy.Managed() {
		fmt.Fprintf(out, "  Backups    go to a new archive in %s; %s is only read\n",
			backups.Describe(policy.Store), plan.Archive)
	}

	if err := o.printDatabases(plan); err != nil {
		return err
	}

	for _, database := range plan.Databases {
		if database.Failure != "" {
			o.printWarning("%s cannot be restored, so the server will wait for your decision: %s",
				backups.Printable(database.Name), backups.Printable(database.Failure))
		}
	}

	for _, note := range o.takeNewNotes(plan.Notes) {
		o.printWarning("%s", backups.Printable(note))
	}

	return nil
}

// describePlannedMoments returns the moment or the range of moments to which the databases are restored, and the age of
// the newest.
func describePlannedMoments(plan serverplan.Plan, now time.Time) string {
	var moments []time.Time
	for _, database := range plan.Databases {
		if database.Failure == "" {
			moments = append(moments, database.Until)
		}
	}

	if len(moments) == 0 {
		moments = []time.Time{plan.Until}
	}

	newest := slices.MaxFunc(moments, time.Time.Compare)
	inZone := func(at time.Time) string { return humanize.Stamp(at, now.Location()) }

	return server.DescribeMoments(moments, inZone) + ", " + humanize.Age(now.Sub(newest)) + " ago"
}

// printDatabases prints the databases of a restore plan. With -v, it prints a table of all that can be restored.
// Otherwise it names only those whose backups end before the common moment.
func (o *options) printDatabases(plan serverplan.Plan) error {
	out := o.streams.ErrOut
	zone := o.factory.Clock().Now().Location()

	var rows [][]string
	var endingEarlier []string
	for _, database := range plan.Databases {
		if database.Failure != "" {
			continue
		}

		name := backups.Printable(database.Name)

		until := humanize.Stamp(database.Until, zone)
		rows = append(rows, []string{name, until, humanize.Size(database.Bytes), humanize.Size(database.FileBytes)})
		if database.Until.Unix() < plan.Until.Unix() {
			endingEarlier = append(endingEarlier, name+" ("+until+")")
		}
	}

	if o.verbose {
		fmt.Fprintln(out)
		defer fmt.Fprintln(out)

		return ui.WriteTable(out, []string{"DATABASE", "RESTORED TO", "DOWNLOAD", "SIZE"}, rows)
	}

	if len(endingEarlier) > 0 {
		fmt.Fprintf(out, "  Earlier    these end before %s, and lack any later commit: %s\n",
			humanize.Stamp(plan.Until, zone), serverplan.ListNames(endingEarlier))
	}

	return nil
}

// describeServerObjects returns the line of the plan that counts the logins, jobs and certificates.
func (o *options) describeServerObjects(objects serverplan.Objects) string {
	logins := 0
	for _, login := range objects.AllLogins() {
		if login.Kind != ag.LoginRole {
			logins++
		}
	}

	from := o.settings.RestoreFrom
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
