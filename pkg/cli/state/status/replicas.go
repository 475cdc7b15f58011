package status

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// setReplicas builds one row for each replica of the spec, from the group's status, the pod and the servers' reports.
// It also counts the replicas that are ready, and those that can take over without data loss.
func (d *Document) setReplicas(in Input) {
	group := in.Group
	statuses := map[string]v1alpha1.ReplicaStatus{}
	for _, status := range group.Status.ReplicaStatuses {
		statuses[status.Name] = status
	}

	primary := primaryReport(in.Reports)
	for i, spec := range group.Replicas() {
		name := group.ReplicaName(i)

		row := ReplicaRow{
			Name:         name,
			DisplayName:  spec.Name,
			Mode:         formatMode(spec.AvailabilityMode),
			FailoverMode: spec.EffectiveFailoverMode(),
			Role:         RoleUnknown,
			StateKind:    StateUnknown,
			Loss:         LossUnknown,
		}
		row.FailoverModeOverridden = spec.FailoverMode == v1alpha1.FailoverAutomatic &&
			row.FailoverMode != spec.FailoverMode

		if block := server.Of(group).FindBlock(v1alpha1.ReasonModeChangeWaits); block != nil && block.Replica == name {
			row.Mode = formatMode(v1alpha1.SynchronousCommit)
		}

		status, hasStatus := statuses[name]
		if hasStatus {
			row.fillFromStatus(in, d, status)
		}

		row.fillFromPod(in, d.isStatusUntrusted(in.CommonInput))
		row.fillFromReports(in, primary, d.Primary == "")

		if hasStatus && !d.isStatusUntrusted(in.CommonInput) {
			row.Loss = d.lossIfPromoted(row, status, spec)
			row.applyNewerMeasurement(in, status)
		}

		if d.isStatusUntrusted(in.CommonInput) {
			row.replaceUntrustedStatus(in, primary)
		}

		if row.StateKind == ag.StateSynchronized && d.hasDamagedCopy(in, name) {
			row.StateKind = StateDamaged
		}

		row.addStateAge(in)

		// These replicas receive no log, so they have no queues and no lag to measure.
		row.NotApplicable = row.Role == RolePrimary || row.Mode == ModeWitness || row.receivesNoLog

		if row.Ready {
			d.ReadyReplicas++
		}

		if row.Loss.keepsCommits() {
			d.SafeTargets++
		}

		d.Replicas = append(d.Replicas, row)
	}

	d.setHighestSequence(in)
	d.setSwitchoverOnlyTargets(in)
}

// ExplainsCopiesOn reports whether the state of a replica already says why its databases are behind: it is fenced or
// stopped, or takes part in planned work. The primary reports the copies of a stopped replica as suspended by a user.
func (d *Document) ExplainsCopiesOn(replica string) bool {
	return d.goesAsPlanned || slices.ContainsFunc(d.Replicas, func(row ReplicaRow) bool {
		return row.Name == replica && (row.Fenced || row.isStopped)
	})
}

// setHighestSequence finds the highest configuration sequence number, and counts the replicas that have it. A server's
// own report is newer than the group's status, so it takes precedence.
func (d *Document) setHighestSequence(in Input) {
	numbers := map[string]int64{}
	for _, r := range in.Group.Status.ReplicaStatuses {
		numbers[r.Name] = r.SequenceNumber
	}

	for name, r := range in.Reports {
		if r.Sequence > 0 {
			numbers[name] = r.Sequence
		}
	}

	for _, n := range numbers {
		d.Sequence = max(d.Sequence, n)
	}

	for _, n := range numbers {
		if d.Sequence > 0 && n == d.Sequence {
			d.SequenceAgree++
		}
	}
}

// formatMode returns the short name of an availability mode for the table of replicas. The default is "sync".
func formatMode(mode v1alpha1.AvailabilityMode) Mode {
	switch mode {
	case v1alpha1.AsynchronousCommit:
		return ModeAsync
	case v1alpha1.ConfigurationOnly:
		return ModeWitness
	case v1alpha1.SynchronousCommit:
	}

	return ModeSync
}

// formatRole returns a role as the table has it. role is empty if it is unknown.
func formatRole(role ag.Role, name, lastPrimary string) Role {
	switch {
	case role == ag.RoleSecondary:
		return RoleSecondary
	case role == "" && name == lastPrimary:
		return RoleLastPrimary
	case role == "":
		return RoleUnknown
	}

	return Role(role)
}

// fillFromStatus copies what the operator has recorded about the replica.
func (row *ReplicaRow) fillFromStatus(in Input, d *Document, status v1alpha1.ReplicaStatus) {
	lastPrimary := d.LastPrimary
	if d.Operation != nil && d.Operation.From != "" {
		lastPrimary = d.Operation.From
	}

	row.Role = formatRole(ag.Role(status.Role), status.Name, lastPrimary)
	row.StateKind = ag.ReplicaState(status.State)
	row.Ready = status.Ready
	row.isStopped = !status.Ready && !status.Reachable
	row.responds = status.Reachable
	row.Node = status.Node
	row.Outdated = status.Outdated
	row.Refusal = status.FailoverRefusal
	row.ForceRefusal = status.ForceRefusal
	row.Message = status.Message
	row.fillFence(in, status)
}

// fillFence records whether the replica is fenced, by whom and why. The group's annotation overrides the status,
// because the annotation is current even if no operator is running.
func (row *ReplicaRow) fillFence(in Input, status v1alpha1.ReplicaStatus) {
	row.Fenced = status.Fenced
	if fence := status.Fence; fence != nil {
		row.FencedBy = fence.By
		row.FenceReason = fence.Reason
		if fence.Since != nil {
			row.FencedSince = humanize.Instant(fence.Since.Time)
		}
	}

	fences, err := v1alpha1.ParseFenced(in.Group.Annotations[v1alpha1.AnnotationFenced])
	if err != nil {
		return // the operator says so in a condition
	}

	for _, fence := range fences {
		if fence.Replica != row.Name {
			continue
		}

		row.Fenced = true

		row.FencedBy = fence.By
		row.FenceReason = fence.Reason
		if fence.Since != nil {
			row.FencedSince = humanize.Instant(fence.Since.Time)
		}
	}
}

// fillFromPod adds the facts of the replica's pod. Readiness comes from the pod only if the status is not trusted.
func (row *ReplicaRow) fillFromPod(in Input, statusUntrusted bool) {
	pod, ok := in.Pods[row.Name]
	if !ok {
		return
	}

	row.Since = humanize.Instant(pod.Created)
	row.Waiting = pod.Waiting
	if row.Node == "" {
		row.Node = pod.Node
	}

	if statusUntrusted {
		row.Ready = pod.Ready
	}
}

// fillFromReports takes the role from the replica's own report, and the queues and the lag from the primary's report,
// as the operator does. Without a primary only the replica's own redo queue is meaningful.
func (row *ReplicaRow) fillFromReports(in Input, primary *managerapi.Report, groupHasNoPrimary bool) {
	ownReport, responded := in.Reports[row.Name]
	if responded && ownReport.Role != ag.RoleUnknown && ownReport.Role != ag.RoleNone {
		// The last primary matters only for an unknown role.
		row.Role = formatRole(ownReport.Role, row.Name, "")
	}

	if responded {
		row.Endpoint = ownReport.Endpoint
		row.CertificateExpiry = ownReport.CertificateExpiry
	}

	row.receivesNoLog = groupHasNoPrimary && primary == nil && responded
	if row.Mode == ModeWitness || row.Role == RolePrimary {
		return
	}

	// Take the measurements from the primary's report or, if there is none, from the replica's own.
	source := primary
	if primary == nil {
		source = &ownReport
	}

	if copies := source.CopiesOf(row.Name); len(copies) > 0 {
		row.MeasuredAgo = source.MeasuredAgoSeconds
		row.RedoQueue = sumOverCopies(copies, func(c managerapi.Copy) *int64 { return c.RedoQueue })
		if primary != nil {
			row.SendQueue = sumOverCopies(copies, func(c managerapi.Copy) *int64 { return c.SendQueue })
			if lag, known := primary.Lag(row.Name); known {
				row.Lag = &lag
			}
		}
	}

	if row.RedoQueue == nil && responded && primary != nil {
		// The primary reports no redo queue for a disconnected replica, so the replica's own value is used.
		row.RedoQueue = sumOverCopies(ownReport.CopiesOf(row.Name), func(c managerapi.Copy) *int64 {
			return c.RedoQueue
		})
	}
}

// sumOverCopies adds one value over all copies. It returns nil if there is no copy or any value is unknown.
func sumOverCopies(copies []managerapi.Copy, valueOf func(managerapi.Copy) *int64) *int64 {
	if len(copies) == 0 {
		return nil
	}

	var total int64
	for _, c := range copies {
		value := valueOf(c)
		if value == nil {
			return nil
		}

		total += *value
	}

	return &total
}

// lossIfPromoted says how much data would be lost if the replica were promoted now.
func (d *Document) lossIfPromoted(row ReplicaRow, status v1alpha1.ReplicaStatus, spec v1alpha1.AGReplicaSpec) Loss {
	switch {
	case spec.AvailabilityMode == v1alpha1.ConfigurationOnly || row.Role == RolePrimary:
		return LossNotApplicable
	case row.Role == RoleLastPrimary: // the old primary; during a role change, show whether it can still write
		switch {
		case d.Operation == nil:
			return LossNotApplicable
		case d.Lease != nil && slices.Contains(d.Lease.Unfenced, row.Name):
			return LossFencing
		}

		return LossFenced
	case row.Fenced:
		return LossNever
	case cluster.CouldTakeOver(&status) && len(d.LeftBehind) > 0:
		return LossOfDatabases
	case cluster.CouldTakeOver(&status):
		return LossNone
	// FailoverRefusal says why a promotion without data loss is refused, and ForceRefusal why even a forced one is.
	case status.FailoverRefusal == "":
		return LossUnknown
	case status.ForceRefusal != "":
		return LossNever
	case row.Lag != nil && *row.Lag > 0:
		return LossOfLag
	}

	return LossPossible
}

// replaceUntrustedStatus overwrites what the row has taken from the group's status, because that status
// may be out of date. The state then comes from the servers' reports. Only the operator can judge a
// promotion, so that becomes unknown.
func (row *ReplicaRow) replaceUntrustedStatus(in Input, primary *managerapi.Report) {
	row.Loss = LossUnknown
	row.Refusal = ""
	row.ForceRefusal = ""
	row.isStopped = false

	row.Message = ""
	ownReport, responded := in.Reports[row.Name]
	row.responds = responded && ownReport.Problem == "" && ownReport.Role != ag.RoleUnknown

	switch {
	case row.Fenced:
		row.StateKind = ag.StateFenced
	case !responded && in.Reports != nil:
		row.StateKind = ag.StateUnreachable
		row.Role = RoleUnknown
	case !responded: // no instance manager was asked
		row.StateKind = StateUnknown
		row.Role = RoleUnknown
	case ownReport.Problem != "":
		row.StateKind = ag.ReplicaState(ownReport.Server)
		row.Message = ownReport.Problem

		if ownReport.Role == ag.RoleUnknown {
			row.Role = RoleUnknown
		}
	case ownReport.Role == ag.RolePrimary:
		row.StateKind = ag.StateOnline
	case ownReport.Role == ag.RoleSecondary && primary != nil:
		row.StateKind = ag.StateDisconnected
		if worst := worstSyncState(primary.CopiesOf(row.Name)); worst != "" {
			row.StateKind = worst.AsReplicaState()
		}
	case ownReport.Role == ag.RoleSecondary:
		row.StateKind = StateNoPrimary
	case ownReport.Role == ag.RoleNone:
		row.StateKind = ag.StateNotJoined
	default:
		row.StateKind = ag.ReplicaState(strings.ToLower(string(ownReport.Role)))
	}

	if row.Mode == ModeWitness || row.Role == RolePrimary {
		row.Loss = LossNotApplicable
	}
}

// worstSyncState returns the worst synchronization state of the copies, or "" if there is no copy. A state that is
// missing or that this release does not know is "UNKNOWN": better than a known fault, and worse than a good state.
func worstSyncState(copies []managerapi.Copy) ag.SyncState {
	const unknown ag.SyncState = "UNKNOWN"

	worstFirst := []ag.SyncState{
		ag.SyncNotSynchronizing, ag.SyncReverting, ag.SyncInitializing, unknown, ag.SyncSynchronizing,
		ag.SyncSynchronized,
	}

	occurs := map[ag.SyncState]bool{}
	for _, c := range copies {
		if slices.Contains(worstFirst, c.Sync) {
			occurs[c.Sync] = true
		} else {
			occurs[unknown] = true
		}
	}

	for _, state := range worstFirst {
		if occurs[state] {
			return state
		}
	}

	return ""
}

// addStateAge adds to the state how long a replica has been fenced, lost or unreachable.
func (row *ReplicaRow) addStateAge(in Input) {
	switch {
	case row.Fenced && row.responds:
		row.StateKind = ag.StateFencing
	case row.Fenced:
		row.StateKind = ag.StateFenced
		if row.FencedSince != nil {
			row.stateDetail = humanize.Age(in.Now.Sub(*row.FencedSince))
		}
	case row.StateKind == ag.StateLost || row.StateKind == ag.StateUnreachable:
		if pod, ok := in.Pods[row.Name]; ok && !pod.Ready && !pod.ReadySince.IsZero() {
			row.stateDetail = humanize.Age(in.Now.Sub(pod.ReadySince))
		}
	}
}
