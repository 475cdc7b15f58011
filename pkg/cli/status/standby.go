package status

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// StandbyText says how far a standby is behind its source: "standby of prod-k3v9x2, 41s behind". A source that is idle
// writes no log backups, so a standby that has all of them is not behind.
func StandbyText(restore *v1alpha1.ServerRestoreStatus, now time.Time) string {
	text := "standby of " + restore.Archive
	restoredTo, err := time.Parse(time.RFC3339, restore.RestoredTo)
	if err != nil || restore.Standby == nil {
		return text
	}

	age := max(now.Sub(restoredTo), 0)
	if restore.Lacking() > 0 {
		return text + ", " + humanize.Age(age) + " behind, lacks " + humanize.Count(restore.Lacking(), "database")
	}

	if restore.Reason == v1alpha1.ReasonStandby &&
		age > (backup.Policy{LogIntervalSeconds: restore.Standby.LogIntervalSeconds}).Tolerance() {
		return text + ", has all backups; the newest is " + humanize.Age(age) + " old"
	}

	return text + ", " + humanize.Age(age) + " behind"
}

// setStandbyVerdict replaces the reason, the level and the exit code of a standby. A standby that follows its source
// with all databases is healthy, although it accepts no writes.
func setStandbyVerdict(
	phase string,
	restore *v1alpha1.ServerRestoreStatus,
	now time.Time,
	reason *string,
	level *Level,
	exitCode *int,
) {
	if v1alpha1.Phase(phase) != v1alpha1.PhaseStandby || restore == nil {
		return
	}

	*reason = StandbyText(restore, now)
	*level = LevelWarn
	*exitCode = exitDegraded

	if restore.Reason == v1alpha1.ReasonStandby && restore.Lacking() == 0 {
		*level = LevelOK
		*exitCode = exitHealthy
	}
}

// describeLateSessions returns a message for each server that a client has reached after the server was closed for a
// cutover and had taken its last backups.
func describeLateSessions(pods []string, reports map[string]managerapi.Report) (texts []string) {
	for _, pod := range pods {
		if closing := reports[pod].Closing; closing != nil && closing.Late != "" {
			texts = append(texts,
				"on "+pod+", "+closing.Late+", after the last backups; the standby may lack what it has committed")
		}
	}

	return texts
}

// applyStandby sets the verdict of a standby, and reports the clients that have reached a source after it was closed.
func (d *Document) applyStandby(in Input) {
	setStandbyVerdict(d.Phase, d.Restore, in.Now, &d.Reason, &d.Level, &d.ExitCode)

	for _, text := range describeLateSessions(in.Group.ReplicaNames(), in.Reports) {
		d.addProblem(v1alpha1.ReasonClosedForCutover, text)
	}
}

// applyStandby sets the verdict of a standby, and reports the clients that have reached a source after it was closed.
func (d *InstanceDocument) applyStandby(in InstanceInput) {
	setStandbyVerdict(d.Phase, d.Restore, in.Now, &d.Reason, &d.Level, &d.ExitCode)

	for _, text := range describeLateSessions([]string{in.Instance.ReplicaName()}, in.Reports) {
		d.addProblem(v1alpha1.ReasonClosedForCutover, text)
	}
}
