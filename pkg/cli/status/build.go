package status

import (
	"fmt"
	"maps"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// PodFacts is the state of a replica's pod, as the API server reports it.
type PodFacts struct {
	Created time.Time
	Node    string
	Ready   bool
	// ReadySince is when Ready last changed.
	ReadySince time.Time
	// Waiting is why the pod does not run, as the scheduler or the kubelet reports it. It is empty for a running pod.
	Waiting string
}

// LeaseFacts is the content of the group's Lease, which records the replica that may accept writes.
type LeaseFacts struct {
	Authority ag.Authority
	// Problem is why the record in the Lease cannot be used. It is empty for a valid record.
	Problem string
	Renewed time.Time
	// Silent is the time since the last renewal, by the API server's clock. It is valid only if SilentKnown is true.
	Silent      time.Duration
	SilentKnown bool
}

// Input holds what Build needs: the group and the related state that was read.
type Input struct {
	Group *v1alpha1.SQLServerAvailabilityGroup
	// Pods holds the pods by replica name. It is nil if they could not be listed.
	Pods map[string]PodFacts
	// Reports holds the reports of the instance managers that responded. It is nil if none was asked.
	Reports map[string]managerapi.Report
	// Lease is nil if the Lease does not exist or could not be read.
	Lease *LeaseFacts
	// WritesLeadTo lists the pods that the write Service routes to. LeadsKnown is false if its endpoints
	// could not be read.
	WritesLeadTo []string
	LeadsKnown   bool
	// Operator is nil if no operator was found or its Deployment could not be read.
	Operator *Operator
	Now      time.Time
	Plugin   string
	Self     cmdline.Program
	// Budget is read only with -v, and Events only with -vv.
	Budget *Budget
	Events []cluster.Event
	Errors []Unseen
	// Taints holds the node taints that prevent scheduling. It is nil unless a pod is pending because of one.
	Taints *Taints
	// Declared holds the objects of databases, and Logins those of logins. Both may include those of other servers.
	Declared []v1alpha1.SQLServerDatabase
	Logins   []v1alpha1.SQLServerLogin
	// RecoveryKeySaved is nil if the operator keeps no recovery key, or if its Secret could not be read.
	RecoveryKeySaved *bool
}

// isOperatorDown reports whether it is known that no operator is running.
func (in Input) isOperatorDown() bool { return in.Operator != nil && in.Operator.Ready == 0 }

// isSpecUnprocessed reports whether the operator has not processed the current spec yet. It is false before the operator has
// processed any spec, which the phase Pending shows.
func isSpecUnprocessed(observed, generation int64) bool { return observed > 0 && observed < generation }

// Build derives the status document of a group from its input. It is pure.
func Build(in Input) Document {
	g := in.Group
	st := &g.Status
	d := newDocument()
	d.WritesKnown = true
	d.Namespace, d.Name, d.Group = g.Namespace, g.Name, g.TSQLName()
	d.Phase = string(st.Phase)
	d.Reason = st.Reason

	d.Primary = st.PrimaryReplica
	d.WriteEndpoint = fmt.Sprintf("%s:%d", g.ListenerName(), portOrDefault(g.Spec.Listener.Port))
	if g.ReadOnlyListenerEnabled() {
		d.ReadEndpoint = fmt.Sprintf("%s:%d", g.ReadOnlyListenerName(), portOrDefault(g.Spec.ReadOnlyListener.Port))
	}

	d.ServerVersion = st.Version
	d.PluginVersion = in.Plugin
	d.Operator = in.Operator
	d.Paused = pauseOf(server.Of(g))
	d.Budget = in.Budget
	d.Events = append(d.Events, in.Events...)
	d.ObservedGeneration, d.specUnprocessed = st.ObservedGeneration, isSpecUnprocessed(st.ObservedGeneration, g.Generation)
	d.Errors = append(d.Errors, in.Errors...)
	maps.Copy(d.Settings, g.Spec.MSSQLConf)

	if d.Phase == "" {
		d.Phase = string(v1alpha1.PhasePending)
		d.Reason = "the operator has not processed it yet"
	}

	d.Conditions = conditionsOf(st.Conditions)
	d.Certificates = certificatesOf(st.Certificates)
	d.setWritesFromCondition(in)
	d.setPrimaryHistory(in)
	d.setLease(in)
	d.setOperation(in)
	d.markUnattended(in)
	d.detectOutdatedStatus(in)
	d.setReplicas(in)

	for i := range d.Replicas {
		r := &d.Replicas[i]
		r.NotApplicable = r.Role == "PRIMARY" || r.Mode == "config" || r.receivesNoLog
	}

	d.setDatabases(in)
	d.setSeeding(in)
	d.setAutomaticFailover(in)
	d.setPrimaryHealth(in)
	d.setProgress(in)
	d.setOutageEstimate(in)
	d.setRefusals(in)
	d.addProblems(in)
	d.Volumes = measuredVolumes(&g.Spec.Storage, in.Reports)
	d.setVersions(in)
	d.setPlacement(in)
	d.OtherManagers = otherManagers(in.Operator, in.Reports)
	d.setBackups(in)
	d.Encryption = EncryptionOf(server.Of(g), d.isStatusUntrusted(in))
	d.Restore = in.Group.Status.Restore
	d.PasswordRotation = in.Group.Status.PasswordRotation
	d.KeyVersions = keyVersions(in.Group, in.Reports)
	d.KeyVersionZero = podsWithKeyVersionZero(d.KeyVersions, in.Reports)
	d.checkWriteRouting(in)
	d.setAdvice(in)
	d.setLevelAndReason(in)
	d.applyStandby(in)
	d.warnOfFullVolume(in)
	d.unavailableDatabase = warnOfUnavailableDatabase(server.Of(g), &d.Reason, &d.Level, &d.ExitCode)

	return d
}

// pauseOf reads the pause annotations. It returns nil if the resource is not paused.
func pauseOf(v server.View) *Pause {
	n, paused := v1alpha1.Paused(v.Meta().Annotations)
	if !paused {
		return nil
	}

	p := &Pause{By: n.By, Reason: n.Reason}
	if !running.Paused(v) {
		p.waitsFor = running.Replaced(v)
	}

	if n.Since != nil {
		p.Since = humanize.Instant(n.Since.Time)
	}

	return p
}

// summaryText returns a phrase that says who paused the resource and for how long.
func (p *Pause) summaryText(now time.Time) string {
	text := "paused"
	if p.By != "" {
		text += " by " + p.By
	}

	if p.Since != nil {
		text += " for " + humanize.Age(now.Sub(*p.Since))
	}

	return text
}

func portOrDefault(p int32) int32 {
	if p == 0 {
		return v1alpha1.PortTDS
	}

	return p
}

func conditionsOf(list []metav1.Condition) []Condition {
	out := []Condition{}
	for _, c := range list {
		since := humanize.Instant(c.LastTransitionTime.Time)
		out = append(out, Condition{
			Type:    c.Type,
			Status:  string(c.Status),
			Reason:  c.Reason,
			Code:    reasons.Code(c.Reason),
			Message: c.Message,
			Since:   since,
		})
	}

	return out
}

// setPrimaryHistory uses the history to set when and how the primary was promoted, and which replica was the last primary.
func (d *Document) setPrimaryHistory(in Input) {
	d.LastPrimary = d.Primary
	for _, h := range in.Group.Status.History {
		if h.Result != ag.ChangeDone {
			continue
		}

		if d.LastPrimary == "" {
			d.LastPrimary = h.To
		}

		if h.To == d.Primary && d.Primary != "" {
			t := h.CompletedAt.Time
			if t.IsZero() {
				t = h.StartedAt.Time
			}

			d.PrimarySince, d.PrimaryBy = humanize.Instant(t), Kind(h.Kind)
		}

		return
	}
}

// Kind returns the display name of a kind of role change, or the kind itself if it is unknown.
func Kind(kind string) string {
	words := map[string]string{
		ag.ChangePlanned:   "planned switchover",
		"switchover":       "planned switchover",
		ag.ChangeAutomatic: "automatic failover",
		"failover":         "automatic failover",
		ag.ChangeForced:    "forced failover",
		ag.ChangeBootstrap: "first primary",
		ag.ChangeManual:    "manual failover",
		"handover":         "switchover before a pod stopped",
	}
	if w := words[kind]; w != "" {
		return w
	}

	return kind
}

// setLease sets the Lease section from the Lease or, if that could not be read, from its copy in the group's status.
func (d *Document) setLease(in Input) {
	l := &Lease{Set: []string{}, Unfenced: []string{}, Stale: []string{}}
	switch a := in.Group.Status.Authority; {
	case in.Lease != nil:
		x := in.Lease.Authority
		l.Holder = x.Holder.Replica
		l.Epoch = x.Epoch
		l.K = x.Rule.K
		l.Rule = x.Rule.Number

		l.Problem = in.Lease.Problem
		l.Set = append(l.Set, x.Rule.Names()...)
		for _, u := range x.Unfenced {
			l.Unfenced = append(l.Unfenced, u.Run.Replica)
		}

		l.Stale = append(l.Stale, x.Stale...)
		l.Renewed = humanize.Instant(in.Lease.Renewed)
		if in.Lease.SilentKnown {
			l.Silent = inSeconds(in.Lease.Silent)
		}

		if d.Primary == "" && x.LastPrimary != "" {
			d.LastPrimary = x.LastPrimary
		}
	case a != nil || in.Group.Status.CommitRule != nil:
		if a != nil {
			l.Holder = a.Holder
			l.Epoch = a.Epoch
			l.Unfenced = append(l.Unfenced, a.Unfenced...)
			l.Stale = append(l.Stale, a.Stale...)
		}

		if r := in.Group.Status.CommitRule; r != nil {
			l.K = r.K
			l.Rule = r.Number
			l.Set = append(l.Set, r.Set...)
		}
	default:
		return
	}

	d.Lease = l
	if in.Group.Spec.ClusterType == v1alpha1.ClusterTypeNone { // the Lease does not have the server's number
		if r := in.Group.Status.CommitRule; r != nil {
			l.K = r.K
			d.CommitsWaitFor = &r.K
		}

		return
	}

	if (in.Lease != nil && in.Lease.Authority.Exists) || in.Group.Status.CommitRule != nil {
		k := l.K
		d.CommitsWaitFor = &k
	}
}

// markUnattended replaces the phase and the primary with what the servers report if no operator is running.
func (d *Document) markUnattended(in Input) {
	if !in.isOperatorDown() {
		return
	}

	d.Phase = PhaseUnattended
	d.Reason = "no operator is running, no failover"
	d.setPrimaryFromReports(in)
}

// setAutomaticFailover sets whether an automatic failover is possible now, and if not, why.
func (d *Document) setAutomaticFailover(in Input) {
	g := in.Group
	switch {
	case g.Spec.ClusterType == v1alpha1.ClusterTypeNone:
		d.AutomaticFailover = "off (clusterType NONE)"
	case !g.AutomaticFailoverEnabled():
		d.AutomaticFailover = "off"
	case d.Paused != nil && d.Paused.waitsFor == "":
		d.AutomaticFailover = "disarmed: " + d.Paused.summaryText(in.Now)
	case in.isOperatorDown():
		d.AutomaticFailover = "unavailable: no operator is running"
	case in.doubtAboutOperator() != nil:
		d.AutomaticFailover = "unavailable: the operator is not responding"
	case d.Doubt != nil:
		d.AutomaticFailover = "unknown until the operator has checked the group"
	case d.SafeTargets == 0:
		d.AutomaticFailover = ag.FailoverArmed + ", but no replica can take over now"
	case d.SafeTargets == 1 && len(g.Replicas()) > 2:
		for _, r := range d.Replicas {
			if r.IfPromoted == ag.IfPromotedNoLoss {
				d.AutomaticFailover = ag.FailoverArmed + ", but only " + r.Name + " can take over"
			}
		}
	default:
		d.AutomaticFailover = ag.FailoverArmed
	}
}

func (d *Document) setLevelAndReason(in Input) {
	fenced := []string{}
	for _, r := range d.Replicas {
		if r.Fenced {
			text := r.Name + " fenced"
			if r.FencedSince != nil {
				text += " for " + humanize.Age(in.Now.Sub(*r.FencedSince))
			}

			fenced = append(fenced, text)
		}
	}

	if d.Phase == string(v1alpha1.PhaseDegraded) && d.Writable { // trouble with writes comes first
		switch {
		case len(fenced) > 0:
			d.Reason = strings.Join(fenced, ", ")
		case len(d.Seeding) > 0 && d.Seeding[0].Total > d.Seeding[0].Done:
			s := d.Seeding[0]
			d.Reason = "seeding " + s.Replica
			if s.LeftSeconds != nil {
				d.Reason += " (~" + humanize.Age(time.Duration(*s.LeftSeconds*float64(time.Second))) + ")"
			}
		}
	}

	if d.Phase == string(v1alpha1.PhasePaused) && d.Paused != nil {
		d.Reason = d.Paused.summaryText(in.Now) + ", no failover"
	}

	switch d.Phase {
	case string(v1alpha1.PhaseHealthy), string(v1alpha1.PhaseRunning):
		d.Level = LevelOK
	case string(v1alpha1.PhaseBlocked), string(v1alpha1.PhaseFailed):
		d.Level = LevelBad
		d.ExitCode = 9
	default:
		d.Level = LevelWarn
		d.ExitCode = 8
		if d.Writable || (!d.WritesKnown && (d.primaryUp || len(in.Reports) == 0)) {
			return
		}

		d.ExitCode = 9
		if d.Phase == PhaseUnattended ||
			d.Phase == PhaseUnknown ||
			(d.Phase == string(v1alpha1.PhaseDegraded) && d.WritesKnown) {
			d.Level = LevelBad
		}
	}
}
