package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestOptionsHealth(t *testing.T) {
	e := suite(t, "options")
	top := topology{
		group:       "well",
		flags:       []string{"--replicas", "3", "--async", "1", "--preferred-primary", "well-1,well-0"},
		secondaries: 2,
	}
	e.ensureGroup(t, top)
	defer e.dropGroup(t, top)
	s := e.scene(t, top, false, false)
	s.patchSpec(t, `{"readOnlyListener":{"maxLagSeconds":2},
		"automaticFailover":{"healthCheck":"Disabled","primaryStabilityWindowSeconds":0,"minTimeBetweenFailoversSeconds":0}}`)

	t.Run("the primary moves to the most preferred replica", func(t *testing.T) {
		e.waitGroup(t, s.group, "moved to well-1", 2*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return healthy(g) && g.Status.PrimaryReplica == "well-1"
		})

		for patch, says := range map[string]string{
			`{"preferredPrimary":"well-0"}`:      "not both",
			`{"preferredPrimaries":["well-3"]}`:  "may only name replicas",
			`{"preferredPrimaries":["other-0"]}`: "may only name replicas",
			`{"preferredPrimaries":["x"]}`:       "may only name replicas",
		} {
			err := e.client.Patch(
				t.Context(),
				e.group(t, s.group),
				client.RawPatch(types.MergePatchType, []byte(`{"spec":`+patch+`}`)),
				client.DryRunAll,
			)
			if err == nil || !strings.Contains(err.Error(), says) {
				t.Errorf("%s: got %v, want %q", patch, err, says)
			}
		}
	})
	s.primary = e.group(t, s.group).Status.PrimaryReplica
	t.Run("the Lease has the lag, and the status rests", s.reportsLag)
	t.Run("a dropped endpoint is recreated", s.getsEndpointsBack)
	t.Run("a lagging replica is named", s.namesLagging)
	t.Run("failed checks are shown and kill nothing", s.survivesBadHealth)
	s.client.waitCount(t, 20, time.Minute)
	t.Logf("longest gap: %.1f s", s.client.check(t).LongestGap)
}

// asAdmin runs a batch on one replica.
func (s *scene) asAdmin(t *testing.T, replica, batch string) []string {
	t.Helper()
	return s.e.query(t, s.group, "master", batch, "--replica", replica)
}

func (s *scene) statusSays(t *testing.T, want string) {
	t.Helper()

	if out := s.e.plugin(t, time.Minute, "status", s.group, "-n", namespace).stdout; !strings.Contains(out, want) {
		t.Errorf("status does not say %q:\n%s", want, out)
	}
}

func (s *scene) reportsLag(t *testing.T) {
	var first *ag.LagReport
	s.waitAuthority(t, "a report of both secondaries", time.Minute, func(a ag.Authority) bool {
		first = a.LagReport
		return first != nil && first.Replica == s.primary && len(first.SecondsBehind) == 2
	})
	s.waitAuthority(t, "a later report", time.Minute, func(a ag.Authority) bool {
		return a.LagReport.IsNewerThan(first)
	})
	t.Logf("report: %+v", *s.authority(t).LagReport)
	var since time.Time
	version := ""
	eventually(t, "without a write to the status for two health checks", time.Second, 2*time.Minute, func() bool {
		if g := s.e.group(t, s.group); g.ResourceVersion != version {
			version, since = g.ResourceVersion, time.Now()
		}

		return time.Since(since) > 30*time.Second
	})
}

func (s *scene) getsEndpointsBack(t *testing.T) {
	epoch := s.authority(t).Epoch
	for _, replica := range []string{"well-2", s.primary} {
		s.asAdmin(t, replica, "DROP ENDPOINT kubectl_mssql_mirroring")
		began := time.Now()
		eventually(t, "connected again after the drop on "+replica, time.Second, 2*time.Minute, func() bool {
			const connected = "SELECT COUNT(*) AS n FROM sys.dm_hadr_availability_replica_states WHERE is_local = 0 " +
				"AND connected_state = 1"

			return len(s.asAdmin(t, replica, "SELECT name FROM sys.database_mirroring_endpoints")) == 1 &&
				s.asAdmin(t, s.primary, connected)[0] == "2"
		})
		t.Logf("%s is connected again after %s", replica, time.Since(began).Round(100*time.Millisecond))
		s.e.waitGroup(t, s.group, "healthy", 2*time.Minute, healthy)
	}

	if now := s.authority(t).Epoch; now != epoch {
		t.Errorf("the Lease was granted again: epoch %d, was %d", now, epoch)
	}
}

func (s *scene) namesLagging(t *testing.T) {
	s.e.skipWithout(t, needsServerFaults)
	const fault = "EXEC mssqlsim.fault @kind = N'slowio', @delay = N'%s'"
	s.asAdmin(t, "well-2", fmt.Sprintf(fault, "8s"))
	defer func() {
		s.asAdmin(t, "well-2", fmt.Sprintf(fault, "0s"))
		s.e.waitGroup(t, s.group, "healthy again", 2*time.Minute, healthy)
	}()
	s.e.waitGroup(t, s.group, "degraded by well-2", time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return g.Status.Phase == v1alpha1.PhaseDegraded && strings.Contains(g.Status.Reason, "well-2 fell more than")
	})
	s.statusSays(t, "fell more than")
}

func (s *scene) survivesBadHealth(t *testing.T) {
	s.e.skipWithout(t, needsServerFaults)
	health := func(what string, ok func(*v1alpha1.PrimaryHealthStatus) bool) {
		t.Helper()
		s.e.waitGroup(t, s.group, what, 2*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return g.Status.PrimaryHealth != nil && ok(g.Status.PrimaryHealth)
		})
	}
	health("clean, with the check disabled", func(h *v1alpha1.PrimaryHealthStatus) bool {
		return h.Disabled && h.State == v1alpha1.HealthClean
	})
	container := s.e.containerID(t, s.primary)
	s.asAdmin(t, s.primary, "EXEC mssqlsim.fault @kind = N'diagnostics', @component = N'system', @state = N'3'")
	health("failed twice", func(h *v1alpha1.PrimaryHealthStatus) bool {
		return h.State == v1alpha1.HealthError && h.Component == "system" && h.Failures == 2
	})
	s.statusSays(t, "healthCheck is Disabled: failed checks cause no failover")
	s.asAdmin(t, s.primary, "EXEC mssqlsim.fault @kind = N'diagnostics', @component = N'system', @state = N'1'")
	health("clean again", func(h *v1alpha1.PrimaryHealthStatus) bool {
		return h.State == v1alpha1.HealthClean && h.Failures == 0
	})

	if s.e.containerID(t, s.primary) != container {
		t.Errorf("%s has restarted", s.primary)
	}
}

func TestOptionsNone(t *testing.T) {
	e := suite(t, "options")
	top := topology{group: "reads", secondaries: 1}

	manifest := e.plugin(t, time.Minute, "create", "ag", top.group, "-n", namespace, "--replicas", "2", "--database",
		"orders", "--accept-eula",
		"--image", e.image, "--image-pull-policy", "IfNotPresent", "--storage", "1Gi", "--cpu", "10m",
		"--dry-run=client", "-o", "yaml").must(t, 0)
	g := &v1alpha1.SQLServerAvailabilityGroup{}
	if err := yaml.Unmarshal([]byte(manifest.stdout), g); err != nil {
		t.Fatal(err)
	}

	g.Spec.ClusterType = v1alpha1.ClusterTypeNone
	e.createForTest(t, g)
	e.waitGroup(t, top.group, "healthy", 5*time.Minute, healthy)
	s := e.scene(t, top, false, false)
	shows := func(t *testing.T, k int32, text string) {
		t.Helper()
		e.waitGroup(t, s.group, text, time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return g.Status.CommitRule != nil && g.Status.CommitRule.K == k
		})
		s.statusSays(t, "off (clusterType NONE) · "+text)
	}

	t.Run("status has the server's number", func(t *testing.T) {
		const set = "ALTER AVAILABILITY GROUP reads SET (REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT = %d)"
		s.asAdmin(t, s.primary, fmt.Sprintf(set, 1))
		shows(t, 1, "commits wait for 1 secondary")
		s.asAdmin(t, s.primary, fmt.Sprintf(set, 0))
		shows(t, 0, "commits do not wait for a secondary")
	})
	t.Run("a switchover on request loses nothing", func(t *testing.T) {
		s.client.waitCount(t, 20, time.Minute)
		s.requestMove(t, s.secondaries[0])
		e.waitGroup(t, s.group, "moved and healthy", 2*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return s.moved(g) && healthy(g)
		})
		before := s.client.waitCount(t, 1, time.Minute)
		eventually(t, "written to the new primary", time.Second, time.Minute, func() bool {
			now, err := s.client.report(t.Context())
			return err == nil && now.LastAck.After(before.LastAck)
		})
		t.Logf("longest gap: %.1f s", s.client.check(t).LongestGap)
	})
}
