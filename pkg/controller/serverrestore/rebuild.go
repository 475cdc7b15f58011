package serverrestore

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// This file has what differs for a rebuild, the restore that spec.backup.ifArchiveExists asks for.

// notesOfRebuild returns what a person must know of a rebuild from this archive.
func (p pass) notesOfRebuild(archive string) []string {
	notes := []string{
		"the certificate authority and the generated passwords of sa and the monitoring login are new, " +
			"unless you have brought their Secrets back",
	}
	if unused := p.server.DescribeUnfitAnnotation(v1alpha1.AnnotationRestoreArchive, archive); unused != "" {
		notes = append(notes, "archive "+archive+" has the server's last data"+unused+
			"; spec.restoreFrom can restore any archive")
	}

	return notes
}

// isCalledOff reports whether a person wants the restore to end with what it has. A rebuild that has begun does not
// depend on its field any more.
func (p pass) isCalledOff() bool {
	switch {
	case !p.status.Rebuild:
		return p.server.Spec.RestoreFrom == nil
	case p.status.Phase == v1alpha1.ServerRestorePending:
		return !p.server.Spec.Backup.LooksForArchive()
	}

	return p.annotations[v1alpha1.AnnotationEndRestore] == string(p.server.UID)
}

// buildRebuildTask returns the task with which the first replica searches the server's own store, and restores what it
// finds. An error that a user must fix is a [backups.SpecError] or a [keyError].
func (p pass) buildRebuildTask(ctx context.Context) (ag.RecoverTask, error) {
	spec := p.server.Spec.Backup
	if !spec.Managed() {
		return ag.RecoverTask{}, backups.SpecError(
			"the restore reads spec.backup.store, which was removed; put it back",
		)
	}

	rebuild := &backup.Rebuild{
		Wait:               spec.Effective().IfArchiveExists == v1alpha1.IfArchiveExistsWait,
		Archive:            p.annotations[v1alpha1.AnnotationRestoreArchive],
		LogIntervalSeconds: spec.Effective().LogIntervalSeconds,
	}
	source, err := backups.ResolveStore(ctx, p.Live, p.server.Namespace, "spec.backup.store", spec.Store)
	task := ag.RecoverTask{Step: ag.RecoverRestore, Rebuild: rebuild, Store: &source, EnableJobs: true}

	if err != nil {
		return task, err
	}

	if archive := p.status.Archive; archive != "" && p.annotations[v1alpha1.AnnotationRestoreWithoutKey] == archive {
		rebuild.WithoutKey = archive
		return task, nil
	}

	// A first start has no key yet. The replica says whether it has found an archive that needs one.
	task.Key, err = p.readRecoveryKey(ctx, p.keySecret())
	if errors.As(err, new(keyError)) && p.status.Phase == v1alpha1.ServerRestorePending {
		return task, nil
	}

	return task, err
}

func (p pass) keySecret() string { return p.server.Spec.Backup.RecoveryKeySecret(p.server.Name) }

// obstructedRebuildStatus returns the status of a rebuild that an obstacle blocks. Each way on can be committed to Git.
func (p pass) obstructedRebuildStatus(obstacle backup.Obstacle, archives []string) *v1alpha1.ServerRestoreStatus {
	object := p.server.AdviceObject()
	setField := func(value v1alpha1.IfArchiveExists) string {
		return object.SetFields(fmt.Sprintf(`"backup":{"ifArchiveExists":%q}`, value))
	}
	giveUp := advice.Do("To start without the earlier data", setField(v1alpha1.IfArchiveExistsStartEmpty)).
		Losing("applications find no data; the backups stay in the store")

	if p.status.Phase != v1alpha1.ServerRestorePending {
		giveUp = advice.Do("To open the server with the databases that are complete", p.callOffCommand()).
			Losing("the others stay in the store only")
	}

	reason := v1alpha1.ReasonServerRestoreBlocked
	explanation := obstacle.Explanation()
	add := func(steps ...advice.Step) { explanation.Steps = append(explanation.Steps, steps...) }

	switch obstacle.Reason { //nolint:exhaustive // the remedy of any other obstacle says all
	case backup.ObstacleArchiveExists:
		reason = v1alpha1.ReasonArchiveExists

		add(advice.Do("To restore them", setField(v1alpha1.IfArchiveExistsRestore)), giveUp)
	case backup.ObstacleArchiveInUse:
		reason = v1alpha1.ReasonArchiveInUse

		add(advice.Do("If that server is lost, wait. If it runs and is to be replaced, stop it", ""),
			advice.Do("If this is another server, give it another prefix in spec.backup.store", object.Edit()))
	case backup.ObstacleSeveralArchives:
		reason = v1alpha1.ReasonSeveralArchives
		explanation.Sentence += p.server.DescribeUnfitAnnotation(v1alpha1.AnnotationRestoreArchive, archives...)

		for _, archive := range archives {
			add(advice.Do("To restore "+archive, object.Annotate(v1alpha1.AnnotationRestoreArchive, archive)))
		}
	case backup.ObstacleKey:
		explanation.Title = "the recovery key is missing"
		explanation.Sentence += fmt.Sprintf(", and the entry %q of Secret %s does not have it",
			v1alpha1.RecoveryKeyPrivate, p.keySecret())
		add(advice.Do("Create that Secret from your copy of the key. If it exists, save its key and delete it first",
			advice.SecretFromFile(p.server.Namespace, p.keySecret(), v1alpha1.RecoveryKeyPrivate)))

		if len(archives) > 0 {
			p.status.Archive = archives[0]
			explanation.Sentence += p.server.DescribeUnfitAnnotation(v1alpha1.AnnotationRestoreWithoutKey, archives[0])
			add(advice.Do("If the key is lost", object.Annotate(v1alpha1.AnnotationRestoreWithoutKey, archives[0])).
				Losing("logins get random passwords; jobs and encrypted databases are not restored"))
		}
	case backup.ObstacleStore:
		explanation.Title = "the backup store cannot be read"
		explanation.Sentence = "cannot look in the store for earlier backups of " + p.server.Name
		explanation.Error = obstacle.Message

		add(advice.Do("If spec.backup.store is wrong, correct it", object.Edit()), giveUp)
	case backup.ObstacleArchive, backup.ObstacleTime, backup.ObstacleDatabase, backup.ObstacleFile,
		backup.ObstacleCertificate, backup.ObstacleVersion:
		add(advice.Do("To choose what is restored, delete the server, and create it again with spec.restoreFrom",
			object.Delete()), giveUp)
	}

	return p.explainedStatus(reason, explanation)
}
