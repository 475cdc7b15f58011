package status

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// primaryHealth returns the result of the newest health check of the primary that s names, or nil if there is none. It
// has no value that changes while the result stays the same.
func primaryHealth(f GroupFacts, s *v1alpha1.SQLServerAvailabilityGroupStatus) *v1alpha1.PrimaryHealthStatus {
	if s.PrimaryReplica == "" {
		return nil
	}

	h := &v1alpha1.PrimaryHealthStatus{
		Replica: s.PrimaryReplica,
		State:   v1alpha1.HealthUnknown,
		Since:   metav1.NewTime(f.Now),
	}
	before := s.PrimaryHealth

	same := before != nil && before.Replica == h.Replica
	h.Disabled = same && before.Disabled
	if m := f.managerOf(h.Replica); m != nil {
		h.Disabled = m.HealthCheckOff
		fillDiagnostics(h, m.Diagnostics, f.Group.Spec.AutomaticFailover)
	}

	if same && before.State == h.State && before.Component == h.Component {
		h.Since = before.Since
	}

	return h
}

// managerOf returns what the replica's instance manager has answered in this pass, or nil.
func (f GroupFacts) managerOf(replica string) *ag.ManagerStatus {
	if f.Report == nil {
		return nil
	}

	if r := f.Report.Snapshot.Find(replica); r != nil && r.Manager.Reach == ag.ReachOK {
		return &r.Manager
	}

	return nil
}

func fillDiagnostics(h *v1alpha1.PrimaryHealthStatus, d *ag.Diagnostics, spec v1alpha1.AutomaticFailoverSpec) {
	round := time.Duration(spec.HealthCheckIntervalSeconds+spec.HealthCheckTimeoutSeconds) * time.Second
	if d == nil || d.Ago > 2*round {
		return
	}

	// The number keeps rising on a server that is not killed.
	h.Failures = int32(min(d.Failures, int(spec.HealthCheckFailures))) //nolint:gosec // at most an int32
	// These are the states of sp_server_diagnostics; 0 is unknown.
	const clean, warning, failed = 1, 2, 3
	worst := max(d.System, d.Resource, d.QueryProcessing)
	switch {
	case d.Error != "":
		return
	case worst >= failed:
		h.State = v1alpha1.HealthError
	case worst == warning:
		h.State = v1alpha1.HealthWarning
	case min(d.System, d.Resource, d.QueryProcessing) == clean:
		h.State = v1alpha1.HealthClean
		return
	default:
		return
	}

	switch worst {
	case d.System:
		h.Component = "system"
	case d.Resource:
		h.Component = "resource"
	default:
		h.Component = "query_processing"
	}
}

// healthCheckStaysOn names the replicas whose instance managers do not know healthCheck: Disabled.
func healthCheckStaysOn(f GroupFacts) []string {
	g := f.Group
	if f.Report == nil ||
		g.Spec.AutomaticFailover.HealthCheck != v1alpha1.HealthCheckDisabled ||
		g.Spec.ClusterType == v1alpha1.ClusterTypeNone {
		return nil
	}

	var out []string
	for i := range f.Report.Snapshot.Replicas {
		r := &f.Report.Snapshot.Replicas[i]
		if older, hint := ag.OlderManager(r, ag.LevelDayTwo, advice.For(g.Namespace, g.Name)); older != "" &&
			r.Mode != ag.ModeConfigurationOnly {
			out = append(out, fmt.Sprintf("automaticFailover.healthCheck is Disabled, but %s, "+
				"which still kills a primary after failed checks. To update it: %s",
				older, hint))
		}
	}

	return out
}
