package status

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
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
			Name:        name,
			DisplayName: spec.Name,
			Mode:        formatMode(spec.AvailabilityMode),
			Role:        "?",
			State:       "?",
			IfPromoted:  "?",
		}
		status, hasStatus := statuses[name]
		if hasStatus {
			row.fillFromStatus(in, d, status)
		}

		row.fillFromPod(in, d.isStatusUntrusted(in.CommonInput))
		row.fillFromReports(in, primary, d.Primary == "")

		if hasStatus && !d.isStatusUntrusted(in.CommonInput) {
			row.IfPromoted = d.lossIfPromoted(row, status, spec)
		}

		if d.isStatusUntrusted(in.CommonInput) {
			row.replaceUntrustedStatus(in, primary)
		}

		row.appendStateAge(in)

		if row.Ready {
			d.ReadyReplicas++
		}

		if row.IfPromoted == ag.IfPromotedNoLoss {
			d.SafeTargets++
		}

		d.Replicas = append(d.Replicas, row)
	}

	d.setSequence(in)
}

// setSequence finds the highest configuration sequence number and counts the replicas that have it.
func (d *Document) setSequence(in Input) {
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

func formatMode(m v1alpha1.AvailabilityMode) string {
	switch m {
	case v1alpha1.AsynchronousCommit:
		return "async"
	case v1alpha1.ConfigurationOnly:
		return "config"
	case v1alpha1.SynchronousCommit:
	}

	return "sync"
}

// formatRole formats a role for the table: "PRIMARY", "secondary", "(primary)" for a last primary whose role is
// unknown, and "?" for any other unknown role.
func formatRole(role, name, lastPrimary string) string {
	switch {
	case role == "PRIMARY":
		return "PRIMARY"
	case role == "SECONDARY":
		return "secondary"
	case role == "" && name == lastPrimary:
		return "(primary)"
	case role == "":
		return "?"
	}

	return role
}

// fillFromStatus copies what the operator has recorded about the replica.
func (row *ReplicaRow) fillFromStatus(in Input, d *Document, status v1alpha1.ReplicaStatus) {
	lastPrimary := d.LastPrimary
	if d.Operation != nil && d.Operation.From != "" {
		lastPrimary = d.Operation.From
	}

	row.Role = formatRole(status.Role, status.Name, lastPrimary)
	row.State = status.State
	row.Ready = status.Ready
	row.Node = status.Node
	row.Outdated = status.Outdated
	row.Refusal = status.FailoverRefusal
	row.ForceRefusal = status.ForceRefusal
	row.Message = status.Message
	row.fillFence(in, status)
}

// fillFence sets the fence from the status and then from the annotation, which is current even without an operator.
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
func (row *ReplicaRow) fillFromReports(in Input, primary *managerapi.Report, noPrimary bool) {
	own, responded := in.Reports[row.Name]
	if responded && own.Role != ag.RoleUnknown && own.Role != ag.RoleNone {
		row.Role = formatRole(string(own.Role), row.Name, "")
	}

	if responded {
		row.Endpoint = own.Endpoint
		row.CertificateExpiry = own.CertificateExpiry
	}

	row.receivesNoLog = noPrimary && primary == nil && responded
	if row.Mode == "config" || row.Role == "PRIMARY" {
		return
	}

	source := primary
	if primary == nil {
		source = &own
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
		row.RedoQueue = sumOverCopies(own.CopiesOf(row.Name), func(c managerapi.Copy) *int64 { return c.RedoQueue })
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

// lossIfPromoted returns the column IF PROMOTED: the data loss to expect, according to the operator's rules.
func (d *Document) lossIfPromoted(row ReplicaRow, status v1alpha1.ReplicaStatus, spec v1alpha1.AGReplicaSpec) string {
	switch {
	case spec.AvailabilityMode == v1alpha1.ConfigurationOnly || row.Role == "PRIMARY":
		return "-"
	case row.Role == "(primary)":
		switch {
		case d.Operation == nil:
			return "-"
		case d.Lease != nil && slices.Contains(d.Lease.Unfenced, row.Name):
			return "fencing"
		}

		return "fenced"
	case row.Fenced:
		return ag.IfPromotedNever
	case cluster.CouldTakeOver(&status):
		return ag.IfPromotedNoLoss
	case status.FailoverRefusal == "":
		return "?"
	case status.ForceRefusal != "":
		return ag.IfPromotedNever
	case row.Lag != nil && *row.Lag > 0:
		return ag.IfPromotedLoses + "~" + humanize.Seconds(*row.Lag)
	}

	return ag.IfPromotedMayLose
}

// replaceUntrustedStatus fills the row from the servers' reports, for a status that cannot be trusted.
func (row *ReplicaRow) replaceUntrustedStatus(in Input, primary *managerapi.Report) {
	row.IfPromoted = "?"
	row.Refusal = ""
	row.ForceRefusal = ""

	row.Message = ""
	own, responded := in.Reports[row.Name]
	switch {
	case row.Fenced:
		row.State = ag.StateFenced
	case !responded && in.Reports != nil:
		row.State = "unreachable"
		row.Role = "?"
	case !responded:
		row.State = "?"
		row.Role = "?"
	case own.Problem != "":
		row.State = own.Server
		row.Message = own.Problem
	case own.Role == ag.RolePrimary:
		row.State = "online"
	case own.Role == ag.RoleSecondary && primary != nil:
		row.State = "disconnected"
		if worst := worstSync(primary.CopiesOf(row.Name)); worst != "" {
			row.State = strings.ToLower(worst)
		}
	case own.Role == ag.RoleSecondary:
		row.State = "no primary"
	case own.Role == ag.RoleNone:
		row.State = notJoined
	default:
		row.State = strings.ToLower(string(own.Role))
	}

	if row.Mode == "config" || row.Role == "PRIMARY" {
		row.IfPromoted = "-"
	}
}

// worstSync returns the worst synchronization state of the copies, or "" if there is no copy.
func worstSync(copies []managerapi.Copy) string {
	worstFirst := []ag.SyncState{
		ag.SyncUnknown, ag.SyncNotSynchronizing, ag.SyncReverting, ag.SyncInitializing, ag.SyncSynchronizing,
		ag.SyncSynchronized,
	}
	worst := -1
	for _, c := range copies {
		if i := slices.Index(worstFirst, c.Sync); worst < 0 || i < worst {
			worst = i
		}
	}

	if worst < 0 {
		return ""
	}

	return string(worstFirst[worst])
}

// appendStateAge appends to the state how long a replica has been fenced, lost or unreachable.
func (row *ReplicaRow) appendStateAge(in Input) {
	switch {
	case row.Fenced:
		row.State = "FENCED"
		if row.FencedSince != nil {
			row.State += " " + humanize.Age(in.Now.Sub(*row.FencedSince))
		}
	case row.State == "lost" || row.State == "unreachable":
		if pod, ok := in.Pods[row.Name]; ok && !pod.Ready && !pod.ReadySince.IsZero() {
			row.State += " " + humanize.Age(in.Now.Sub(pod.ReadySince))
		}
	}
}
