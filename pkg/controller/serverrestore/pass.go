package serverrestore

import (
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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// pass is one look at an unfinished restore.
type pass struct {
	*Reconciler
	server      desired.Server
	annotations map[string]string
	// status is a copy, which becomes the result.
	status *v1alpha1.ServerRestoreStatus
}

func (p pass) firstReplica() string { return p.server.Replicas[0] }

// nextStatus returns the next status.
func (p pass) nextStatus(ctx context.Context) *v1alpha1.ServerRestoreStatus {
	pending := p.status.Phase == v1alpha1.ServerRestorePending
	if _, paused := v1alpha1.Paused(p.annotations); paused {
		return p.status
	}

	if g := p.server.Group; pending && g != nil && g.Status.InitializationComplete {
		return p.skippedStatus("the group exists already, so spec.restoreFrom does nothing")
	}

	if p.server.Spec.RestoreFrom == nil || p.status.Phase == v1alpha1.ServerRestoreJoining {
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
		case err != nil:
			return p.waitingStatus(err)
		}
	}

	return p.advanceRestore(ctx)
}

// findReplicaWithData asks the replicas after the first. Each must answer, because one that was not asked can
// hold the group.
func (p pass) findReplicaWithData(ctx context.Context) (string, error) {
	var silent error
	for _, replica := range p.server.Replicas[1:] {
		report, err := p.sendTask(ctx, replica, ag.RecoverTask{Step: ag.RecoverCheck})
		switch {
		case report.Stage == backup.RecoveryHasData:
			return replica, nil
		case silent != nil:
		case err != nil:
			silent = err
		case report.Stage != backup.RecoveryEmpty:
			silent = errors.New("waiting for " + replica + " to say whether it has data")
		}
	}

	return "", silent
}

func (p pass) advanceRestore(ctx context.Context) *v1alpha1.ServerRestoreStatus {
	t, err := p.buildRestoreTask(ctx)
	if err != nil {
		return p.missingInputsStatus(ctx, err)
	}

	report, err := p.sendTask(ctx, p.firstReplica(), t)
	if err != nil {
		return p.waitingStatus(err)
	}

	if report.Certificates == 0 {
		return p.statusFromReport(report)
	}

	if t.From.Backup != "" {
		t.From.At = report.Until
	}

	t.Step = ag.RecoverCertificates
	t.From = backup.Recovery{Archive: report.Archive, At: t.From.At}

	t.Own = nil
	t.Cutover = nil
	if report.Standby != nil {
		t.Set = report.Standby.Set
	}

	notes, err := p.spreadCertificates(ctx, t)
	report.Notes = append(notes, report.Notes...)
	if err != nil && (report.Stage == backup.RecoveryJoining || report.Stage == backup.RecoveryDone) {
		report.Stage, report.Step = backup.RecoveryRestoring, err.Error()
	}

	return p.statusFromReport(report)
}

// missingInputsStatus is the status while a Secret or ConfigMap cannot be used. A server that has its data needs
// neither: the field can stay in Git long after they are gone.
func (p pass) missingInputsStatus(ctx context.Context, fault error) *v1alpha1.ServerRestoreStatus {
	if p.status.Phase == v1alpha1.ServerRestorePending {
		if report, _ := p.sendTask(ctx, p.firstReplica(),
			ag.RecoverTask{Step: ag.RecoverCheck}); report.Stage == backup.RecoveryHasData {
			return p.skippedForDataStatus(p.firstReplica())
		}
	}

	if !errors.As(fault, new(backups.SpecError)) {
		return p.waitingStatus(fault)
	}

	return p.statusWithReason(v1alpha1.ReasonServerRestoreBlocked, fault.Error())
}

// spreadCertificates gives the other replicas the certificates, without which a database with TDE cannot
// be copied to them.
func (p pass) spreadCertificates(ctx context.Context, t ag.RecoverTask) (notes []string, unfinished error) {
	for i, replica := range p.server.Replicas {
		if i == 0 || p.server.Group.Replicas()[i].AvailabilityMode == v1alpha1.ConfigurationOnly {
			continue
		}

		report, err := p.sendTask(ctx, replica, t)
		switch {
		case err != nil:
			unfinished = err
		case len(report.Obstacles) > 0 && t.Set != "": // a standby must open without the store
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

// buildRestoreTask reads the objects that spec.restoreFrom names.
func (p pass) buildRestoreTask(ctx context.Context) (ag.RecoverTask, error) {
	from := p.server.Spec.RestoreFrom
	t := ag.RecoverTask{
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
		t.Cutover = p.requestedCutover()
	}

	if name, named := strings.CutPrefix(from.PointInTime, backup.NamePrefix); named {
		t.From.Backup, t.From.At = name, backup.NoMoment()
	} else if from.PointInTime != "" {
		var err error
		if t.From.At, err = time.Parse(time.RFC3339, from.PointInTime); err != nil || t.From.At.IsZero() {
			return t, backups.SpecError(fmt.Sprintf(
				"spec.restoreFrom.pointInTime must be a time such as 2026-12-17T14:00:00Z, got %q. %s",
				from.PointInTime, p.howToCorrect(),
			))
		}
	}

	source, err := backups.ResolveStore(ctx, p.Live, p.server.Namespace, "spec.restoreFrom.store", &from.Store)
	t.Store = &source
	if err != nil {
		return t, err
	}

	if b := p.server.Spec.Backup; p.status.Phase == v1alpha1.ServerRestorePending &&
		b.Managed() &&
		!reflect.DeepEqual(b.Store.Location(), source.For) {
		own, err := backups.ResolveStore(ctx, p.Live, p.server.Namespace, "spec.backup.store", b.Store)
		t.Own = &own
		if err != nil {
			return t, err
		}
	}

	if from.RecoveryKeySecretRef != nil {
		t.Key, err = p.readRecoveryKey(ctx, from.RecoveryKeySecretRef.Name)
	}

	return t, err
}

// readRecoveryKey reads the recovery key. Only text that is such a key leaves the operator.
func (p pass) readRecoveryKey(ctx context.Context, name string) (ag.Password, error) {
	var secret corev1.Secret
	create := advice.SecretFromFile(p.server.Namespace, name, v1alpha1.RecoveryKeyPrivate)
	switch err := p.Live.Get(ctx, client.ObjectKey{Namespace: p.server.Namespace, Name: name}, &secret); {
	case apierrors.IsNotFound(err):
		return "", backups.SpecError(fmt.Sprintf("Secret %s with the recovery key does not exist; create it: %s",
			name, create))
	case err != nil:
		return "", fmt.Errorf("cannot read Secret %s: %w", name, err)
	}

	key, err := serverset.ParseKey(string(secret.Data[v1alpha1.RecoveryKeyPrivate]))
	if err != nil {
		return "", backups.SpecError(fmt.Sprintf(
			"cannot use the entry %q of Secret %s: %v. Delete the Secret, and create it again: %s",
			v1alpha1.RecoveryKeyPrivate, name, err, create,
		))
	}

	return ag.Password(key.Text()), nil
}

// sendTask sends a task to a replica. The error is a sentence for the status.
func (p pass) sendTask(ctx context.Context, replica string, t ag.RecoverTask) (backup.RecoveryReport, error) {
	to, err := tasks.Find(ctx, p.Client, ag.Key{
		Namespace: p.server.Namespace,
		Name:      p.server.Name,
	}, replica, p.server.Port())
	if err != nil {
		return backup.RecoveryReport{}, fmt.Errorf("cannot read pod %s: %w", replica, err)
	}

	if to.Owner != p.server.UID || to.Pod.IP == "" {
		return backup.RecoveryReport{}, errors.New("waiting for " + replica + " to start")
	}

	a, err := tasks.Ask(ctx, p.Tasks, to, ag.Task{
		ID:      "recover " + string(p.server.UID),
		Kind:    ag.TaskRecover,
		AGUID:   string(p.server.UID),
		Recover: &t,
	})
	switch {
	case err != nil:
		return backup.RecoveryReport{}, fmt.Errorf("waiting for the instance manager of %s: %w", replica, err)
	case a.Recovery == nil:
		return backup.RecoveryReport{}, fmt.Errorf("%s refuses the restore: %s", replica, a.Error.Error())
	}

	return *a.Recovery, nil
}
