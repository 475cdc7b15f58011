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
func StandbyText(r *v1alpha1.ServerRestoreStatus, now time.Time) string {
	text := "standby of " + r.Archive
	at, err := time.Parse(time.RFC3339, r.RestoredTo)
	if err != nil || r.Standby == nil {
		return text
	}

	age := max(now.Sub(at), 0)
	if r.Lacking() > 0 {
		return text + ", " + humanize.Age(age) + " behind, lacks " + humanize.Count(r.Lacking(), "database")
	}

	if r.Reason == v1alpha1.ReasonStandby &&
		age > (backup.Policy{LogIntervalSeconds: r.Standby.LogIntervalSeconds}).Tolerance() {
		return text + ", has all backups; the newest is " + humanize.Age(age) + " old"
	}

	return text + ", " + humanize.Age(age) + " behind"
}

// setStandbyVerdict replaces the first line of a standby. One that follows is in order, although it takes no writes.
func setStandbyVerdict(
	phase string,
	r *v1alpha1.ServerRestoreStatus,
	now time.Time,
	reason *string,
	level *Level,
	exitCode *int,
) {
	if v1alpha1.Phase(phase) != v1alpha1.PhaseStandby || r == nil {
		return
	}

	*reason, *level, *exitCode = StandbyText(r, now), LevelWarn, 8
	if r.Reason == v1alpha1.ReasonStandby && r.Lacking() == 0 {
		*level, *exitCode = LevelOK, 0
	}
}

// describeLateSessions names the clients that have reached a closed server after its last backups.
func describeLateSessions(pods []string, reports map[string]managerapi.Report) (texts []string) {
	for _, pod := range pods {
		if c := reports[pod].Closing; c != nil && c.Late != "" {
			texts = append(texts,
				"on "+pod+", "+c.Late+", after the last backups; the standby may lack what it has committed")
		}
	}

	return texts
}

func (d *Document) applyStandby(in Input) {
	setStandbyVerdict(d.Phase, d.Restore, in.Now, &d.Reason, &d.Level, &d.ExitCode)

	for _, text := range describeLateSessions(in.Group.ReplicaNames(), in.Reports) {
		d.addProblem(v1alpha1.ReasonClosedForCutover, text)
	}
}

func (d *InstanceDocument) applyStandby(in InstanceInput) {
	setStandbyVerdict(d.Phase, d.Restore, in.Now, &d.Reason, &d.Level, &d.ExitCode)

	for _, text := range describeLateSessions([]string{in.Instance.ReplicaName()}, in.Reports) {
		d.addProblem(v1alpha1.ReasonClosedForCutover, text)
	}
}
