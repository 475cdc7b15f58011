package serverrestore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// pass holds the state of one pass over an unfinished restore.
type pass struct {
	*Reconciler
	server      desired.Server
	annotations map[string]string
	// status is a copy, which becomes the result.
	status *v1alpha1.ServerRestoreStatus
	// finding receives the parts of the result's message, if that holds advice.
	finding *diagnosis.Finding
	// lacks receives what the restore lacks because of unusable objects in the store.
	lacks *[]string
}

func (p pass) firstReplica() string { return p.server.Replicas[0] }

// nextStatus advances the restore by one step, and returns the status to store. Before anything is restored, it makes
// sure that neither the group nor any replica has data.
func (p pass) nextStatus(ctx context.Context) *v1alpha1.ServerRestoreStatus {
	pending := p.status.Phase == v1alpha1.ServerRestorePending

	if !p.server.Lifecycle().OperatorMayBeginWork() {
		return p.status
	}

	// Until something is restored, the spec as it is now decides.
	if pending && p.server.Spec.RestoreFrom == nil && p.server.Spec.Backup.LooksForArchive() {
		p.status.Rebuild = true
	}

	if g := p.server.Group; pending && g != nil && g.Status.InitializationComplete {
		return p.skippedStatus("the group exists already")
	}

	if p.isCalledOff() || p.status.Phase == v1alpha1.ServerRestoreJoining {
		report, err := p.sendTask(ctx, p.firstReplica(), ag.RecoverTask{Step: ag.RecoverFinish})
		if err != nil {
			return p.waitingStatus(err)
		}

		return p.statusFromReport(report)
	}

	if pending {
		switch replica, err := p.findReplicaWithData(ctx); {
		case replica != "":
			return p.skippedForDataStatus(replica)
		case err != nil && p.firstReplicaHasData(ctx):
			return p.skippedForDataStatus(p.firstReplica())
		case err != nil:
			return p.waitingStatus(err)
		}
	}

	return p.advanceRestore(ctx)
}

// findReplicaWithData asks all replicas but the first whether their volumes have data, and returns one that has. It
// returns "" and no error only if all have confirmed that they are empty. A replica that has not responded may hold an
// existing group, so it causes an error.
func (p pass) findReplicaWithData(ctx context.Context) (string, error) {
	var firstErr error
	for _, replica := range p.server.Replicas[1:] {
		report, err := p.sendTask(ctx, replica, ag.RecoverTask{Step: ag.RecoverCheck})
		switch {
		case report.Stage == backup.RecoveryHasData:
			return replica, nil
		case firstErr != nil: // keep asking, because a later replica may have data
		case err != nil:
			firstErr = err
		case report.Stage != backup.RecoveryEmpty:
			firstErr = errors.New("waiting for " + replica + " to say whether it has data")
		}
	}

	return "", firstErr
}

func (p pass) firstReplicaHasData(ctx context.Context) bool {
	report, _ := p.sendTask(ctx, p.firstReplica(), ag.RecoverTask{Step: ag.RecoverCheck})
	return report.Stage == backup.RecoveryHasData
}

// advanceRestore sends the restore task to the first replica. If the backups need certificates, it also has the other
// replicas restore those.
func (p pass) advanceRestore(ctx context.Context) *v1alpha1.ServerRestoreStatus {
	task, err := p.buildRestoreTask(ctx)
	if err != nil {
		return p.missingInputsStatus(ctx, err)
	}

	report, err := p.sendTask(ctx, p.firstReplica(), task)
	if err != nil {
		return p.waitingStatus(err)
	}

	if report.Certificates == 0 {
		return p.statusFromReport(report)
	}

	notes, err := p.restoreCertificatesOnOthers(ctx, certificateTask(task, report))
	report.Notes = append(notes, report.Notes...)

	// The restore is not finished while a replica lacks the certificates.
	hasAllData := report.Stage == backup.RecoveryJoining || report.Stage == backup.RecoveryDone
	if err != nil && hasAllData {
		report.Stage = backup.RecoveryRestoring
		report.Step = err.Error()
	}

	return p.statusFromReport(report)
}

// certificateTask turns the first replica's task into the one for the other replicas, which restore only the
// certificates. They use the archive and the time that the first replica has reported.
func certificateTask(task ag.RecoverTask, report backup.RecoveryReport) ag.RecoverTask {
	at := task.From.At
	if task.From.Backup != "" {
		at = report.Until
	}

	task.Step = ag.RecoverCertificates
	task.From = backup.Recovery{Archive: report.Archive, At: at}
	task.Rebuild = nil
	task.OwnStore = nil
	task.Cutover = nil

	if report.Standby != nil {
		task.Set = report.Standby.Set
	}

	return task
}

// missingInputsStatus returns the status while a Secret or ConfigMap of spec.restoreFrom cannot be used. A server that
// already has data skips the restore instead, because the field can stay in Git long after those objects are gone.
func (p pass) missingInputsStatus(ctx context.Context, fault error) *v1alpha1.ServerRestoreStatus {
	if p.status.Phase == v1alpha1.ServerRestorePending && p.firstReplicaHasData(ctx) {
		return p.skippedForDataStatus(p.firstReplica())
	}

	if keyFault, isOfKey := errors.AsType[keyError](fault); isOfKey {
		return p.explainedStatus(v1alpha1.ReasonServerRestoreBlocked, keyFault.why)
	}

	if !errors.As(fault, new(backups.SpecError)) {
		return p.waitingStatus(fault)
	}

	return p.statusWithReason(v1alpha1.ReasonServerRestoreBlocked, fault.Error())
}

// restoreCertificatesOnOthers has each data replica but the first restore the certificates, without which it cannot get
// a database with TDE. It returns notes for the status, and an error while any of these replicas has not finished.
func (p pass) restoreCertificatesOnOthers(ctx context.Context, task ag.RecoverTask) (notes []string, unfinished error) {
	for i, replica := range p.server.Replicas {
		if i == 0 || p.server.Group.Replicas()[i].AvailabilityMode == v1alpha1.ConfigurationOnly {
			continue
		}

		report, err := p.sendTask(ctx, replica, task)
		switch {
		case err != nil:
			unfinished = err
		// Only the task for a standby has a Set. A standby must open even if the store cannot be read.
		case len(report.Obstacles) > 0 && task.Set != "":
			notes = append(notes, fmt.Sprintf(
				"%s cannot read the certificates, which it needs for a database with TDE: %s",
				replica, report.Obstacles[0],
			))
		case len(report.Obstacles) > 0:
			unfinished = fmt.Errorf("%s cannot read the certificates: %s", replica, report.Obstacles[0])
		case report.Stage != backup.RecoveryDone:
			unfinished = errors.New("restoring the certificates on " + replica)
		}

		for _, note := range report.Notes {
			notes = append(notes, replica+": "+note)
		}
	}

	return notes, unfinished
}

// buildRestoreTask returns the task for the first replica, with the credentials and the recovery key that
// spec.restoreFrom names. An error that a user must fix is a [backups.SpecError] or a [keyError].
func (p pass) buildRestoreTask(ctx context.Context) (ag.RecoverTask, error) {
	if p.status.Rebuild {
		return p.buildRebuildTask(ctx)
	}

	from := p.server.Spec.RestoreFrom
	task := ag.RecoverTask{
		Step:       ag.RecoverRestore,
		EnableJobs: from.Jobs == v1alpha1.JobsEnabled,
		From: backup.Recovery{
			Archive:        from.Archive,
			Server:         from.Server,
			Databases:      from.Databases,
			Follow:         from.Follow,
			IgnoredArchive: p.annotations[v1alpha1.AnnotationIgnoreArchive],
		},
	}
	if from.Follow {
		task.Cutover = p.requestedCutover()
	}

	if err := p.setPointInTime(&task.From); err != nil {
		return task, err
	}

	source, err := backups.ResolveStore(ctx, p.Live, p.server.Namespace, "spec.restoreFrom.store", &from.Store)
	task.Store = &source
	if err != nil {
		return task, err
	}

	// A restore that has not begun also gets the store of the server's own backups, if that is another one.
	// The replica looks there too for an archive that is newer than the chosen one.
	ownBackups := p.server.Spec.Backup
	isPending := p.status.Phase == v1alpha1.ServerRestorePending

	if isPending && ownBackups.Managed() && !reflect.DeepEqual(ownBackups.Store.Location(), source.For) {
		own, err := backups.ResolveStore(ctx, p.Live, p.server.Namespace, "spec.backup.store", ownBackups.Store)
		task.OwnStore = &own
		if err != nil {
			return task, err
		}
	}

	if from.RecoveryKeySecretRef != nil {
		task.Key, err = p.readRecoveryKey(ctx, from.RecoveryKeySecretRef.Name)
	}

	return task, err
}

// setPointInTime copies spec.restoreFrom.pointInTime into the recovery. That field is empty, the name of a backup, or a
// time. Anything else is a [backups.SpecError].
func (p pass) setPointInTime(recovery *backup.Recovery) error {
	from := p.server.Spec.RestoreFrom
	if name, named := strings.CutPrefix(from.PointInTime, backup.NamePrefix); named {
		recovery.Backup = name
		recovery.At = backup.NoMoment()
	} else if from.PointInTime != "" {
		var err error
		if recovery.At, err = time.Parse(time.RFC3339, from.PointInTime); err != nil || recovery.At.IsZero() {
			return backups.SpecError(fmt.Sprintf(
				"spec.restoreFrom.pointInTime must be a time such as 2026-12-17T14:00:00Z, got %q. %s",
				from.PointInTime, p.stepToCorrect().String(),
			))
		}
	}

	return nil
}

// readRecoveryKey reads the private recovery key from a user's Secret. It parses the key first, so that no other
// content of a Secret is ever sent to a pod.
func (p pass) readRecoveryKey(ctx context.Context, name string) (ag.Password, error) {
	var secret corev1.Secret
	create := advice.SecretFromFile(p.server.Namespace, name, v1alpha1.RecoveryKeyPrivate)
	switch err := p.Live.Get(ctx, client.ObjectKey{Namespace: p.server.Namespace, Name: name}, &secret); {
	case apierrors.IsNotFound(err):
		return "", keyError{why: advice.Say("Secret "+name+" with the recovery key does not exist",
			advice.Do("Create it", create))}
	case err != nil:
		return "", fmt.Errorf("cannot read Secret %s: %w", name, err)
	}

	key, err := serverset.ParseKey(string(secret.Data[v1alpha1.RecoveryKeyPrivate]))
	if err != nil {
		return "", keyError{why: advice.Explanation{
			Sentence: fmt.Sprintf("cannot use the entry %q of Secret %s", v1alpha1.RecoveryKeyPrivate, name),
			Error:    err.Error(),
			Steps:    []advice.Step{advice.Do("Delete the Secret, and create it again", create)},
		}}
	}

	p.markSavedIfSupplied(ctx, &secret)

	return ag.Password(key.Text()), nil
}

// sendTask sends a task to a replica. The error is a sentence for the status.
func (p pass) sendTask(ctx context.Context, replica string, task ag.RecoverTask) (backup.RecoveryReport, error) {
	key := ag.Key{Namespace: p.server.Namespace, Name: p.server.Name}

	target, err := tasks.Find(ctx, p.Client, key, replica, p.server.Port())
	if err != nil {
		return backup.RecoveryReport{}, fmt.Errorf("cannot read pod %s: %w", replica, err)
	}

	if target.Owner != p.server.UID || target.Pod.IP == "" {
		return backup.RecoveryReport{}, errors.New("waiting for " + replica + " to start")
	}

	answer, err := tasks.Send(ctx, p.Tasks, target, ag.Task{
		ID:      "recover " + string(p.server.UID),
		Kind:    ag.TaskRecover,
		AGUID:   string(p.server.UID),
		Recover: &task,
	})
	switch {
	case err != nil:
		return backup.RecoveryReport{}, fmt.Errorf("waiting for the instance manager of %s: %w", replica, err)
	case answer.Recovery == nil:
		why := cmp.Or(answer.Error, &ag.Error{Message: "it gave no reason"})
		return backup.RecoveryReport{}, fmt.Errorf("%s refuses the restore: %s", replica, why.Error())
	}

	return *answer.Recovery, p.keepPasswords(ctx, answer.Passwords)
}

// keyError is a fault of the Secret with the recovery key, which a person must correct.
type keyError struct{ why advice.Explanation }

func (e keyError) Error() string { return e.why.String() }
