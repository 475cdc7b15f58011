package backups

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// namedTask returns what the task says about a name, or nil for a plain backup.
func (p *progress) namedTask() *ag.NamedBackupTask {
	q := p.request
	if q.Kind == v1alpha1.RequestBackup {
		return nil
	}

	return &ag.NamedBackupTask{
		Name:      q.Backup.Name,
		Request:   q.ID,
		KeepUntil: q.Backup.KeepUntil.Time,
		Release:   q.Kind == v1alpha1.RequestReleaseBackup,
	}
}

// nameRefusal says why the name in a request cannot be used.
func (p *progress) nameRefusal(f facts) (reason, why string) {
	t := p.namedTask()
	switch err := backup.CheckName(p.request.Backup.Name); {
	case t == nil && p.request.Backup == (v1alpha1.NamedBackupRequest{}):
		return "", ""
	case t == nil:
		return v1alpha1.ReasonInvalidAnnotation, fmt.Sprintf("a backup with a name needs a request of the kind %q",
			v1alpha1.RequestNamedBackup)
	case err != nil:
		return v1alpha1.ReasonInvalidAnnotation, err.Error()
	case !t.Release && !t.KeepUntil.After(f.now):
		return v1alpha1.ReasonInvalidAnnotation, "backup.keepUntil of the request must be in the future"
	}

	for _, r := range f.dataReplicas() {
		if message, restart := ag.OlderManager(r, ag.LevelNamedBackups,
			advice.For(f.server.Namespace, f.server.Name)); message != "" {
			return v1alpha1.ReasonManagerTooOld, withRemedy(message+", whose retention does not know named backups",
				"restart it: "+restart)
		}
	}

	return "", ""
}

// awaitedManager says what a named backup waits for until the instance manager of each pod has answered
// once, or returns "".
func (p *progress) awaitedManager(f facts) (why string) {
	for _, r := range f.dataReplicas() {
		switch {
		case p.request.Kind != v1alpha1.RequestNamedBackup, slices.Contains(p.checkedManagers, r.Name):
		case r.Manager.Reach == ag.ReachOK:
			p.checkedManagers = append(p.checkedManagers, r.Name)
		case r.Pod.Exists:
			why = "for " + r.Name +
				" to respond: it may run an older instance manager, whose retention does not know named backups"
		}
	}

	return why
}

func namedBackupDoneText(t *ag.NamedBackupTask, database, replica string) string {
	if t.Release {
		return "backup " + t.Name + " is released; its files now expire like those of any other backup"
	}

	return fmt.Sprintf("backup %s has %s on %s, and is kept until %s", t.Name,
		cmp.Or(database, "every database that is online and not excluded"), replica, humanize.RFC3339(t.KeepUntil))
}
