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

func (d *Document) setReplicas(in Input) {
	g := in.Group
	seen := map[string]v1alpha1.ReplicaStatus{}
	for _, r := range g.Status.ReplicaStatuses {
		seen[r.Name] = r
	}

	p := primaryReport(in.Reports)
	for i, spec := range g.Replicas() {
		name := g.ReplicaName(i)

		row := ReplicaRow{
			Name:        name,
			DisplayName: spec.Name,
			Mode:        formatMode(spec.AvailabilityMode),
			Role:        "?",
			State:       "?",
			IfPromoted:  "?",
		}
		r, ok := seen[name]
		if ok {
			row.fillFromStatus(in, d, r)
		}

		row.fillFromPod(in, d.isStatusUntrusted(in))
		row.fillFromReports(in, p, d.Primary == "")

		if ok && !d.isStatusUntrusted(in) {
			row.IfPromoted = d.lossIfPromoted(row, r, spec)
		}

		if d.isStatusUntrusted(in) {
			row.replaceUntrustedStatus(in, p)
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

// formatRole formats a role for the table: "PRIMARY", "secondary", "(primary)" for a last primary whose role is unknown,
// and "?" for any other unknown role.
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

func (row *ReplicaRow) fillFromStatus(in Input, d *Document, r v1alpha1.ReplicaStatus) {
	last := d.LastPrimary
	if d.Operation != nil && d.Operation.From != "" {
		last = d.Operation.From
	}

	row.Role = formatRole(r.Role, r.Name, last)
	row.State = r.State
	row.Ready = r.Ready
	row.Node = r.Node
	row.Outdated = r.Outdated
	row.Refusal = r.FailoverRefusal
	row.ForceRefusal = r.ForceRefusal
	row.Message = r.Message
	row.fillFence(in, r)
}

// fillFence sets the fence from the status and then from the annotation, which is current even without an operator.
func (row *ReplicaRow) fillFence(in Input, r v1alpha1.ReplicaStatus) {
	row.Fenced = r.Fenced
	if f := r.Fence; f != nil {
		row.FencedBy = f.By
		row.FenceReason = f.Reason
		if f.Since != nil {
			row.FencedSince = humanize.Instant(f.Since.Time)
		}
	}

	list, err := v1alpha1.ParseFenced(in.Group.Annotations[v1alpha1.AnnotationFenced])
	if err != nil {
		return // the operator says so in a condition
	}

	for _, f := range list {
		if f.Replica != row.Name {
			continue
		}

		row.Fenced = true

		row.FencedBy = f.By
		row.FenceReason = f.Reason
		if f.Since != nil {
			row.FencedSince = humanize.Instant(f.Since.Time)
		}
	}
}

func (row *ReplicaRow) fillFromPod(in Input, live bool) {
	pod, ok := in.Pods[row.Name]
	if !ok {
		return
	}

	row.Since = humanize.Instant(pod.Created)
	row.Waiting = pod.Waiting
	if row.Node == "" {
		row.Node = pod.Node
	}

	if live {
		row.Ready = pod.Ready
	}
}

// fillFromReports takes the role from the replica's own report, and the queues and the lag from the primary's report, as the
// operator does. Without a primary only the replica's own redo queue is meaningful.
func (row *ReplicaRow) fillFromReports(in Input, p *managerapi.Report, headless bool) {
	own, answered := in.Reports[row.Name]
	if answered && own.Role != ag.RoleUnknown && own.Role != ag.RoleNone {
		row.Role = formatRole(string(own.Role), row.Name, "")
	}

	if answered {
		row.Endpoint = own.Endpoint
		row.CertificateExpiry = own.CertificateExpiry
	}

	row.receivesNoLog = headless && p == nil && answered
	if row.Mode == "config" || row.Role == "PRIMARY" {
		return
	}

	view := p
	if p == nil {
		view = &own
	}

	if copies := view.CopiesOf(row.Name); len(copies) > 0 {
		row.MeasuredAgo = view.MeasuredAgoSeconds
		row.RedoQueue = sumOverCopies(copies, func(c managerapi.Copy) *int64 { return c.RedoQueue })
		if p != nil {
			row.SendQueue = sumOverCopies(copies, func(c managerapi.Copy) *int64 { return c.SendQueue })
			if lag, known := p.Lag(row.Name); known {
				row.Lag = &lag
			}
		}
	}

	if row.RedoQueue == nil && answered && p != nil {
		// The primary reports no redo queue for a disconnected replica, so the replica's own value is used.
		row.RedoQueue = sumOverCopies(own.CopiesOf(row.Name), func(c managerapi.Copy) *int64 { return c.RedoQueue })
	}
}

// sumOverCopies adds one value over all copies. It returns nil if there is no copy or any value is unknown.
func sumOverCopies(copies []managerapi.Copy, of func(managerapi.Copy) *int64) *int64 {
	if len(copies) == 0 {
		return nil
	}

	var total int64
	for _, c := range copies {
		v := of(c)
		if v == nil {
			return nil
		}

		total += *v
	}

	return &total
}

// lossIfPromoted returns the column IF PROMOTED: the data loss to expect, according to the operator's rules.
func (d *Document) lossIfPromoted(row ReplicaRow, r v1alpha1.ReplicaStatus, spec v1alpha1.AGReplicaSpec) string {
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
	case cluster.CouldTakeOver(&r):
		return ag.IfPromotedNoLoss
	case r.FailoverRefusal == "":
		return "?"
	case r.ForceRefusal != "":
		return ag.IfPromotedNever
	case row.Lag != nil && *row.Lag > 0:
		return ag.IfPromotedLoses + "~" + humanize.Seconds(*row.Lag)
	}

	return ag.IfPromotedMayLose
}

// replaceUntrustedStatus fills the row from the servers' reports, for a status that cannot be trusted.
func (row *ReplicaRow) replaceUntrustedStatus(in Input, p *managerapi.Report) {
	row.IfPromoted = "?"
	row.Refusal = ""
	row.ForceRefusal = ""

	row.Message = ""
	own, answered := in.Reports[row.Name]
	switch {
	case row.Fenced:
		row.State = ag.StateFenced
	case !answered && in.Reports != nil:
		row.State = "unreachable"
		row.Role = "?"
	case !answered:
		row.State = "?"
		row.Role = "?"
	case own.Problem != "":
		row.State = own.Server
		row.Message = own.Problem
	case own.Role == ag.RolePrimary:
		row.State = "online"
	case own.Role == ag.RoleSecondary && p != nil:
		row.State = "disconnected"
		if worst := worstSync(p.CopiesOf(row.Name)); worst != "" {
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

func worstSync(copies []managerapi.Copy) string {
	order := []ag.SyncState{
		ag.SyncUnknown, ag.SyncNotSynchronizing, ag.SyncReverting, ag.SyncInitializing, ag.SyncSynchronizing,
		ag.SyncSynchronized,
	}
	worst := -1
	for _, c := range copies {
		if i := slices.Index(order, c.Sync); worst < 0 || i < worst {
			worst = i
		}
	}

	if worst < 0 {
		return ""
	}

	return string(order[worst])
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
