package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// An import is a restore, and shares its status and its rules. This file has what differs.

// followPollInterval is the delay between polls of a copy that waits for the next backup, and of an import
// that waits for a file.
const followPollInterval = 10 * time.Second

// beginImport returns the status of an import that is about to start.
func (r *Reconciler) beginImport(db *v1alpha1.SQLServerDatabase, s declared.Server) outcome {
	now := metav1.NewTime(r.Clock.Now())
	from := db.Spec.ImportFrom

	return outcome{
		ready: declared.No(v1alpha1.ReasonImporting, "the import is starting on "+s.Primary),
		restore: &v1alpha1.DatabaseRestoreStatus{
			ID:        fmt.Sprintf("%s-%d", db.UID, db.Generation),
			Phase:     v1alpha1.RestoreRunning,
			Replica:   s.Primary,
			Database:  from.Database,
			StartedAt: &now,
			Import:    &v1alpha1.DatabaseImportStatus{Request: from.DeepCopy()},
		},
	}
}

// pollImport asks the replica of a running import about it, or cancels it there.
func (r *Reconciler) pollImport(ctx context.Context, p restorePass, there declared.Server) (outcome, error) {
	c := newCutover(p)
	if o, begins := c.beginIfReady(); begins {
		return o, nil
	}

	t := ag.RestoreTask{
		Identity: p.status.ID,
		Name:     p.db.DatabaseName(),
		Outcome:  ag.RestoreOrdinary,
		Cancel:   p.isWithdrawn() || p.hasPrimaryChanged(),
		Import:   &ag.ImportTask{Owner: string(p.db.UID)},
	}
	if c.request == nil {
		r.cleanUpFormerReplica(ctx, p, t)
	}

	var certificateFaults []string
	if !t.Cancel {
		err := r.prepareImport(ctx, p, &t)
		if err == nil {
			certificateFaults, err = r.installImportCertificates(ctx, p, t.Import)
		}

		if fault, is := errors.AsType[backups.SpecError](err); is {
			return c.addToOutcome(p.blockedOutcome(string(fault)), nil), nil
		} else if err != nil {
			return outcome{}, err
		}

		t.Import.Cutover = c.buildCutoverTask()
	}

	a, err := r.sendRestoreTask(ctx, p.db, there, t)
	if err != nil && p.hasPrimaryChanged() && !p.isWithdrawn() && c.cannotHaveRecovered() {
		p.status.Import.FormerReplica = p.status.Replica
		return c.addToOutcome(p.stoppedOutcome(""), nil), nil
	}

	report := cmp.Or(cmp.Or(a.Restore, &backup.RestoreReport{}).Import, &backup.ImportReport{})
	o := p.outcomeOfAnswer(t.Cancel, a, err)
	if err == nil && a.State == ag.TaskRunning && !t.Cancel {
		o = p.refineRunningImport(o, report)
	}

	o = c.addToOutcome(o, report)
	if len(certificateFaults) > 0 && p.status.Phase == v1alpha1.RestoreRunning {
		o.ready.Message += "\n" + strings.Join(certificateFaults, "\n")
	}

	return o, nil
}

// prepareImport completes the task. An error is a [backups.SpecError], unless the API server has failed.
func (r *Reconciler) prepareImport(ctx context.Context, p restorePass, t *ag.RestoreTask) error {
	from := p.db.Spec.ImportFrom
	t.Source.Database = from.Database
	t.Import.Path = from.Path

	t.Import.Follow = from.Follow
	t.Import.EnableBroker, t.Import.ReadAll, t.Import.TrustNames = from.EnableBroker, from.ReadAll, p.db.TrustsNames()
	if from.Source != "" {
		sources := p.server.ServerSpec().Sources
		i := slices.IndexFunc(sources, func(s v1alpha1.SourceSpec) bool { return s.Name == from.Source })
		if i < 0 {
			return backups.SpecError(fmt.Sprintf(
				"%s has no source %s; its administrator can add that store to spec.sources",
				p.server.Key.Name, from.Source,
			))
		}

		credentials, err := backups.ResolveStore(
			ctx, r.Live, p.db.Namespace, "source "+from.Source, &sources[i].StoreSpec,
		)
		if err != nil {
			return err
		}

		t.Source.Store = &credentials.For
		t.Source.Credentials = &credentials
	}

	return nil
}

// installImportCertificates gives the certificates to the replica of an import. The other replicas need them only when
// the database joins. It runs in each pass, so that a Secret that is added or corrected takes effect.
//
// Before the import has begun, a fault is a [backups.SpecError]. Later it is only returned, because the import may not
// need that Secret any more.
func (r *Reconciler) installImportCertificates(
	ctx context.Context,
	p restorePass,
	t *ag.ImportTask,
) (faults []string, _ error) {
	installed, err := r.installCertificates(ctx, p.db, p.server, []string{p.status.Replica})
	if err != nil {
		return nil, err
	}

	stage := p.status.Import.Stage

	hasBegun := stage != "" && stage != v1alpha1.ImportBlocked
	if !hasBegun && len(installed.faults) > 0 {
		return nil, backups.SpecError(strings.Join(installed.faults, "\n"))
	}

	t.Certificates = installed.thumbprints

	return installed.faults, nil
}

// cleanUpFormerReplica removes the unfinished copy from a replica that did not respond when the import left it.
func (r *Reconciler) cleanUpFormerReplica(ctx context.Context, p restorePass, t ag.RestoreTask) {
	former := &p.status.Import.FormerReplica
	if *former == "" || *former == p.status.Replica {
		*former = ""
		return
	}

	there, err := p.server.On(ctx, r.Client, *former)
	if err != nil {
		return
	}

	t.Cancel = true
	if a, err := r.sendRestoreTask(ctx, p.db, there, t); err == nil && a.State == ag.TaskDone {
		*former = ""
	}
}

const trustNamesIgnored = "newer files are read in spite of importFrom.trustNames, because the plugin of 0.4.0 " +
	"sets that for --yes. To skip them, give the object the annotation " + v1alpha1.AnnotationTrustNames + "=true"

// recordImport enters what the replica reports about the files. Their times are not in UTC, so restoredTo stays empty.
func (p restorePass) recordImport(report *backup.ImportReport) {
	report = cmp.Or(report, &backup.ImportReport{})
	s := p.status
	i := p.status.Import
	s.Database = cmp.Or(report.Database, s.Database)
	s.RestoredTo = ""
	i.Stage = ""
	i.Server = report.Server
	i.LeftOut = report.LeftOut[:min(len(report.LeftOut), 20)]

	i.Gap = report.Gap
	i.LastBackup = nil
	if last := report.Last; last.File != "" {
		i.LastBackup = &v1alpha1.ImportedBackup{File: last.File, FinishedAt: last.Finished, LSN: last.LSN}
	}

	if from := p.db.Spec.ImportFrom; from != nil && from.TrustNames && !p.db.TrustsNames() {
		s.Notes = append([]string{trustNamesIgnored}, s.Notes[:min(len(s.Notes), 19)]...)
	}
}

// describeLastBackup says how far the database reaches.
func (p restorePass) describeLastBackup() string {
	i := p.status.Import
	if i.LastBackup == nil {
		return "its last backup"
	}

	return fmt.Sprintf("%s, which %s finished at %s by its own clock",
		i.LastBackup.File, i.Server, i.LastBackup.FinishedAt)
}

// refineRunningImport refines the outcome of an import that is running.
func (p restorePass) refineRunningImport(o outcome, report *backup.ImportReport) outcome {
	i, name := p.status.Import, p.db.DatabaseName()
	switch {
	case report.AwaitsFiles:
		i.Stage = v1alpha1.ImportWaitingForFiles
		o.ready = declared.No(v1alpha1.ReasonWaitingForUpload,
			fmt.Sprintf("%s waits for the backup files of database %s; to send them: %s",
				p.status.Replica, name, advice.For(p.db.Namespace, p.server.Key.Name).ImportDatabase()))
	case report.Following:
		i.Stage = v1alpha1.ImportFollowing
		o.step = ""
		o.percent = 0
		o.requeueAfter = followPollInterval
		p.status.Bytes = p.status.TotalBytes
		p.status.SecondsLeft = 0

		has := fmt.Sprintf("database %s on %s has the backups up to %s", name, p.status.Replica, p.describeLastBackup())
		o.ready = declared.No(v1alpha1.ReasonFollowing,
			has+"; to open it: "+advice.For(p.db.Namespace, p.server.Key.Name).CutOverDatabase(name))
		if why := cmp.Or(report.Problem, report.Gap); why != "" {
			o.ready = declared.No(v1alpha1.ReasonImportGap, has+", and cannot continue: "+why)
		}
	case p.status.TotalBytes > 0:
		i.Stage = v1alpha1.ImportRestoring
	default:
		i.Stage = v1alpha1.ImportChecking
	}

	return o
}

// importedOutcome is the outcome of an import that has finished.
func (p restorePass) importedOutcome(report *backup.ImportReport) outcome {
	message := fmt.Sprintf("imported database %s on %s, up to %s",
		p.db.DatabaseName(), p.status.Replica, p.describeLastBackup())
	if c := p.status.Import.Cutover; c != nil && report != nil {
		c.Complete = report.Complete
		if !c.Complete {
			loss := "the database was opened without the last backup of its source, " +
				"so it lacks what was committed there after " + p.describeLastBackup()
			p.status.Notes = append([]string{loss}, p.status.Notes[:min(len(p.status.Notes), 19)]...)
			message += ", without the last backup of its source"
		}
	}

	return outcome{
		ready:        declared.No(v1alpha1.ReasonJoining, message),
		restore:      p.status,
		found:        true,
		requeueAfter: nextStepDelay,
		event:        event{kind: corev1.EventTypeNormal, reason: v1alpha1.EventDatabaseImported, message: message},
	}
}

// wasImported reports whether the object's database came from an import.
func wasImported(db *v1alpha1.SQLServerDatabase) bool {
	return db.Import() != nil && db.Status.Restore.Phase == v1alpha1.RestoreDone
}
