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
func (r *Reconciler) beginImport(db *v1alpha1.SQLServerDatabase, server declared.Server) outcome {
	now := metav1.NewTime(r.Clock.Now())
	from := db.Spec.ImportFrom

	return outcome{
		ready: declared.NotReady(v1alpha1.ReasonImporting, "the import is starting on "+server.Primary),
		restore: &v1alpha1.DatabaseRestoreStatus{
			ID:        fmt.Sprintf("%s-%d", db.UID, db.Generation),
			Phase:     v1alpha1.RestoreRunning,
			Replica:   server.Primary,
			Database:  from.Database,
			StartedAt: &now,
			Import:    &v1alpha1.DatabaseImportStatus{Request: from.DeepCopy()},
		},
	}
}

// pollImport advances a running import by one step. It sends the import task to the replica that runs the import, and
// converts the response into an outcome. The task cancels the import if that is no longer requested, or if the primary
// has changed.
func (r *Reconciler) pollImport(ctx context.Context, pass restorePass, replicaServer declared.Server) (outcome, error) {
	cutoverPass := newCutover(pass)
	if result, begins := cutoverPass.beginIfReady(); begins {
		return result, nil
	}

	task := ag.RestoreTask{
		Identity: pass.status.ID,
		Name:     pass.db.DatabaseName(),
		Outcome:  ag.RestoreOrdinary,
		Cancel:   pass.isNoLongerRequested() || pass.hasPrimaryChanged(),
		Import:   &ag.ImportTask{Owner: string(pass.db.UID)},
	}
	if cutoverPass.request == nil {
		r.cleanUpFormerReplica(ctx, pass, task)
	}

	// An import that continues needs its source, its certificates, and the cutover if there is one.
	var installed installation
	if !task.Cancel {
		err := r.prepareImport(ctx, pass, &task)
		if err == nil {
			// This runs in each pass, so that a corrected Secret takes effect.
			installed, err = r.installCertificates(ctx, pass.db, pass.server, []string{pass.status.Replica})
		}

		if fault, isSpecError := errors.AsType[backups.SpecError](err); isSpecError {
			return cutoverPass.addToOutcome(pass.blockedOutcome(string(fault)), nil), nil
		} else if err != nil {
			return outcome{}, err
		}

		if result, isBlocked := pass.outcomeIfCertificatesBlock(installed); isBlocked {
			return cutoverPass.addToOutcome(result, nil), nil
		}

		task.Import.Certificates = installed.thumbprints
		task.Import.Cutover = cutoverPass.buildCutoverTask()
	}

	answer, err := r.sendRestoreTask(ctx, pass.db, replicaServer, task)

	// If the former primary is unreachable and cannot have opened the database, start again on the new primary.
	// FormerReplica records where an unfinished copy must be removed later.
	formerPrimaryUnreachable := err != nil && pass.hasPrimaryChanged()
	if formerPrimaryUnreachable && !pass.isNoLongerRequested() && cutoverPass.cannotHaveRecovered() {
		pass.status.Import.FormerReplica = pass.status.Replica
		return cutoverPass.addToOutcome(pass.cancelOrMoveToPrimary(noMessageSuffix), nil), nil
	}

	report := &backup.ImportReport{}
	if answer.Restore != nil && answer.Restore.Import != nil {
		report = answer.Restore.Import
	}

	result := pass.outcomeOfAnswer(task.Cancel, answer, err)
	if err == nil && answer.State == ag.TaskRunning && !task.Cancel {
		result = pass.refineRunningImport(result, report)
	}

	result = cutoverPass.addToOutcome(result, report)
	if len(installed.faults) > 0 && pass.status.Phase == v1alpha1.RestoreRunning {
		result.ready.Message += "\n" + strings.Join(installed.faultTexts(), "\n")
	}

	return result, nil
}

// prepareImport adds to the task what spec.importFrom says, and the credentials of its source. An error is a
// [backups.SpecError], unless the API server has failed.
func (r *Reconciler) prepareImport(ctx context.Context, pass restorePass, task *ag.RestoreTask) error {
	from := pass.db.Spec.ImportFrom
	task.Source.Database = from.Database
	task.Import.Path = from.Path

	task.Import.Follow = from.Follow
	task.Import.StopAt = from.StopAt()
	task.Import.EnableBroker = from.EnableBroker

	task.Import.ReadAll = from.ReadAll
	task.Import.TrustNames = pass.db.TrustsNames()
	if from.Source != "" {
		sources := pass.server.ServerSpec().Sources
		i := slices.IndexFunc(sources, func(s v1alpha1.SourceSpec) bool { return s.Name == from.Source })
		if i < 0 {
			return backups.SpecError(fmt.Sprintf(
				"%s has no source %s; its administrator can add that store to spec.sources",
				pass.server.Key.Name, from.Source,
			))
		}

		credentials, err := backups.ResolveStore(
			ctx, r.Live, pass.db.Namespace, "source "+from.Source, &sources[i].StoreSpec,
		)
		if err != nil {
			return err
		}

		task.Source.Store = &credentials.For
		task.Source.Credentials = &credentials
	}

	return nil
}

// outcomeIfCertificatesBlock returns an outcome and true if a certificate is not installed before the import has begun.
// Later a fault blocks nothing, because the import may not need that certificate any more.
func (p restorePass) outcomeIfCertificatesBlock(installed installation) (outcome, bool) {
	stage := p.status.Import.Stage

	hasBegun := stage != "" && stage != v1alpha1.ImportBlocked
	if hasBegun || len(installed.faults) == 0 {
		return outcome{}, false
	}

	return p.explainedBlock(strings.Join(installed.faultTexts(), "\n"), installed.faults...), true
}

// cleanUpFormerReplica removes the unfinished copy from a replica that did not respond when the import moved to a new
// primary. The status names that replica until it confirms the removal, so a later pass tries again after an error.
func (r *Reconciler) cleanUpFormerReplica(ctx context.Context, pass restorePass, task ag.RestoreTask) {
	former := &pass.status.Import.FormerReplica
	if *former == "" || *former == pass.status.Replica {
		*former = ""
		return
	}

	replicaServer, err := pass.server.ForReplica(ctx, r.Client, *former)
	if err != nil {
		return
	}

	task.Cancel = true
	if answer, err := r.sendRestoreTask(ctx, pass.db, replicaServer, task); err == nil && answer.State == ag.TaskDone {
		*former = ""
	}
}

const trustNamesIgnored = "newer files are read in spite of importFrom.trustNames, because the plugin of 0.4.0 " +
	"sets that for --yes. To skip them, give the object the annotation " + v1alpha1.AnnotationTrustNames + "=true"

// recordImport copies the replica's report on the imported backup files into the status. It clears status.restoredTo,
// because the times in these files are in the source server's time zone, and not in UTC.
func (p restorePass) recordImport(report *backup.ImportReport) {
	report = cmp.Or(report, &backup.ImportReport{})
	status := p.status
	importStatus := p.status.Import
	status.Database = cmp.Or(report.Database, status.Database)
	status.RestoredTo = ""
	importStatus.Stage = ""
	importStatus.Server = report.Server
	importStatus.LeftOut = report.LeftOut[:min(len(report.LeftOut), maxNotes)]

	importStatus.Gap = report.Gap
	importStatus.LastBackup = nil
	if last := report.Last; last.File != "" {
		importStatus.LastBackup = &v1alpha1.ImportedBackup{File: last.File, FinishedAt: last.Finished, LSN: last.LSN}
	}

	// Tell the user if importFrom.trustNames is set but has no effect.
	if from := p.db.Spec.ImportFrom; from != nil && from.TrustNames && !p.db.TrustsNames() {
		status.Notes = append([]string{trustNamesIgnored}, status.Notes[:min(len(status.Notes), maxNotes-1)]...)
	}
}

// describeLastBackup names the last backup that the import has restored, for use in a message.
func (p restorePass) describeLastBackup() string {
	importStatus := p.status.Import
	if importStatus.LastBackup == nil {
		return "its last backup"
	}

	return fmt.Sprintf("%s, which %s finished at %s by its own clock",
		importStatus.LastBackup.File, importStatus.Server, importStatus.LastBackup.FinishedAt)
}

// refineRunningImport sets the stage of a running import. If the import waits for files or for the next backup, it also
// replaces the outcome's condition with one that says so.
func (p restorePass) refineRunningImport(result outcome, report *backup.ImportReport) outcome {
	importStatus := p.status.Import
	name := p.db.DatabaseName()
	switch {
	case report.AwaitsFiles:
		importStatus.Stage = v1alpha1.ImportWaitingForFiles
		result.ready = declared.NotReady(v1alpha1.ReasonWaitingForUpload,
			fmt.Sprintf("%s waits for the backup files of database %s; to send them: %s",
				p.status.Replica, name, advice.For(p.db.Namespace, p.server.Key.Name).ImportDatabase()))
	case report.Following:
		importStatus.Stage = v1alpha1.ImportFollowing
		result.step = ""
		result.percent = 0
		result.requeueAfter = followPollInterval
		p.status.Bytes = p.status.TotalBytes
		p.status.SecondsLeft = 0

		progress := fmt.Sprintf("database %s on %s has the backups up to %s",
			name, p.status.Replica, p.describeLastBackup())
		result.ready = declared.NotReady(v1alpha1.ReasonFollowing,
			progress+"; to open it: "+advice.For(p.db.Namespace, p.server.Key.Name).CutOverDatabase(name))
		if why := cmp.Or(report.Problem, report.Gap); why != "" {
			result.ready = declared.NotReady(v1alpha1.ReasonImportGap, progress+", and cannot continue: "+why)
		}

	case p.status.TotalBytes > 0: // the size is known once the files have been checked
		importStatus.Stage = v1alpha1.ImportRestoring
	default:
		importStatus.Stage = v1alpha1.ImportChecking
	}

	return result
}

// importedOutcome returns the outcome of an import that has finished. It notes the data loss of a cutover that opened
// the database without the source's last backup.
func (p restorePass) importedOutcome(report *backup.ImportReport) outcome {
	end := p.describeLastBackup()
	if stopAt := p.status.Import.Request.StopAt(); stopAt != "" {
		end = stopAt + " by the clock of " + p.status.Import.Server
	}

	message := fmt.Sprintf("imported database %s on %s, up to %s", p.db.DatabaseName(), p.status.Replica, end)
	if cutoverStatus := p.status.Import.Cutover; cutoverStatus != nil && report != nil {
		cutoverStatus.Complete = report.Complete
		if !cutoverStatus.Complete {
			loss := "the database was opened without the last backup of its source, " +
				"so it lacks what was committed there after " + p.describeLastBackup()
			p.status.Notes = append([]string{loss}, p.status.Notes[:min(len(p.status.Notes), maxNotes-1)]...)
			message += ", without the last backup of its source"
		}
	}

	return outcome{
		ready:          declared.NotReady(v1alpha1.ReasonJoining, message),
		restore:        p.status,
		databaseExists: true,
		requeueAfter:   nextStepDelay,
		event:          event{kind: corev1.EventTypeNormal, reason: v1alpha1.EventDatabaseImported, message: message},
	}
}

// wasImported reports whether the object's database came from an import.
func wasImported(db *v1alpha1.SQLServerDatabase) bool {
	return db.Import() != nil && db.Status.Restore.Phase == v1alpha1.RestoreDone
}
