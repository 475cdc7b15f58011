package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/forecast"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// The group's status and the primary's report are seconds apart. Where they disagree about a replica, the whole screen
// follows the newer one.

// disputedCopies returns the copies that the primary reports as behind, on a replica that the status calls
// synchronized.
func disputedCopies(in Input, replica v1alpha1.ReplicaStatus) (behind []managerapi.Copy) {
	primary := primaryReport(in.Reports)
	if primary == nil || primary.Replica != in.Group.Status.PrimaryReplica || primary.Replica == replica.Name {
		return nil
	}

	mode := replica.AvailabilityMode
	if mode == v1alpha1.ConfigurationOnly || !isSynchronized(strings.ToUpper(replica.State), mode) {
		return nil
	}

	for _, c := range primary.CopiesOf(replica.Name) {
		if c.Sync != ag.SyncUnknown && (c.Suspended || !isSynchronized(string(c.Sync), mode)) {
			behind = append(behind, c)
		}
	}

	return behind
}

// isMeasurementOverruled reports whether the primary has measured a copy as behind before the group became healthy.
func isMeasurementOverruled(in Input) bool {
	primary := primaryReport(in.Reports)
	if primary == nil || primary.MeasuredAgoSeconds == nil {
		return false
	}

	healthy := meta.FindStatusCondition(in.Group.Status.Conditions, v1alpha1.ConditionHealthy)
	if healthy == nil || healthy.Status != metav1.ConditionTrue {
		return false
	}

	// The time of a condition is rounded down to a second.
	healthyFor := in.Now.Sub(healthy.LastTransitionTime.Add(time.Second))
	isDisputed := func(replica v1alpha1.ReplicaStatus) bool { return len(disputedCopies(in, replica)) > 0 }

	return healthyFor.Seconds() < *primary.MeasuredAgoSeconds &&
		slices.ContainsFunc(in.Group.Status.ReplicaStatuses, isDisputed)
}

// findLaggingReplica returns the first replica that has fallen behind since the status said Healthy, or "".
func findLaggingReplica(in Input) string {
	if in.Group.Status.Phase != v1alpha1.PhaseHealthy || isMeasurementOverruled(in) {
		return ""
	}

	for _, replica := range in.Group.Status.ReplicaStatuses {
		if slices.Contains(in.Group.ReplicaNames(), replica.Name) && len(disputedCopies(in, replica)) > 0 {
			return replica.Name
		}
	}

	return ""
}

// applyNewerMeasurement takes the state from the primary's report, if the replica has fallen behind since the status
// was written.
func (row *ReplicaRow) applyNewerMeasurement(in Input, status v1alpha1.ReplicaStatus) {
	behind := disputedCopies(in, status)
	if len(behind) == 0 || isMeasurementOverruled(in) {
		return
	}

	row.StateKind = worstSyncState(behind).AsReplicaState()
	if row.Loss.keepsCommits() {
		row.Loss = LossUnknown
	}
}

// setSwitchoverOnlyTargets asks the forecast of the verb failover about each replica that may lose data.
func (d *Document) setSwitchoverOnlyTargets(in Input) {
	if d.writes.state != diagnosis.WritesOK {
		return
	}

	for _, row := range d.Replicas {
		mayHaveEveryCommit := row.Loss == LossPossible && row.StateKind == ag.StateSynchronized
		if mayHaveEveryCommit && forecast.Of(in.Group).Request(ag.Request{Target: row.Name}).Target != "" {
			d.switchoverOnlyTargets = append(d.switchoverOnlyTargets, row.Name)
		}
	}
}

// SwitchoverOnlyText names the replicas that may lose data only if the primary fails, or is "".
func (d *Document) SwitchoverOnlyText() string {
	if len(d.switchoverOnlyTargets) == 0 {
		return ""
	}

	return fmt.Sprintf("%q applies if the primary fails; in a switchover, %s can take over %s",
		LossPossible, humanize.Names(d.switchoverOnlyTargets), server.TakeoverCost(d.LeftBehind))
}
