package e2e

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// TestDayTwoCertificates rotates the certificates of a group under a writer: undisturbed, and then with the controller
// and the primary killed in the middle.
func TestDayTwoCertificates(t *testing.T) {
	e := dayTwo(t)
	top := topology{group: "keys", flags: three.flags, secondaries: three.secondaries}
	e.ensureGroup(t, top)
	defer e.dropGroup(t, top)

	t.Run("undisturbed", func(t *testing.T) {
		s := e.scene(t, top, false, false)
		before := s.certificates(t)
		s.client.waitCount(t, 20, time.Minute)
		s.client.reset(t)

		out := e.plugin(t, 4*time.Minute, "rotate", "certificates", s.group, "-n", namespace, "--timeout", "3m")
		if out.code != 0 {
			t.Errorf("rotate certificates has exited with %d", out.code)
		}

		r := s.rotated(t, before)
		// Under one reading of SQL Server, the primary's change cuts its connections for an instant.
		if r.LongestGap > 2 || s.granted(t) {
			t.Errorf("longest gap %.1fs, gaps %+v, last error %q, new grant: %t",
				r.LongestGap, r.Gaps, r.LastError, s.granted(t))
		}

		t.Logf("gaps %+v, last error %q", r.Gaps, r.LastError)

		for name, uid := range before.pods {
			if e.podUID(t, name) != uid {
				t.Errorf("%s was restarted", name)
			}
		}
	})

	t.Run("controller killed and failover in the middle", func(t *testing.T) {
		e.skipWithout(t, needsProcesses)
		s := e.scene(t, top, false, false)
		before := s.certificates(t)
		s.client.waitCount(t, 20, time.Minute)
		e.plugin(t, time.Minute, "rotate", "certificates", s.group, "-n", namespace, "--wait=false").must(t, 0)
		onTrial := func(replica string) func(*v1alpha1.SQLServerAvailabilityGroup) bool {
			return func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
				return g.Status.Memory.Rotation != nil && g.Status.Memory.Rotation.Replica == replica
			}
		}
		e.waitGroup(t, s.group, "the first secondary changes its certificate", time.Minute, onTrial(s.secondaries[1]))
		s.killController(t)
		e.waitGroup(t, s.group, "the second secondary changes its certificate",
			2*time.Minute, onTrial(s.secondaries[0]))
		s.signal(t, s.primary, "KILL")
		s.waitGranted(t, s.epoch)
		e.waitGroup(t, s.group, "the request has a result",
			4*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
				return g.Status.LastRequest.Result != v1alpha1.RequestRunning
			})

		r := s.rotated(t, before)
		long := slices.DeleteFunc(slices.Clone(r.Gaps), func(g gap) bool { return g.Seconds <= 2 })
		if len(long) > 1 || r.LongestGap > 60 {
			t.Errorf("want only the gap of the failover: %+v", r.Gaps)
		}

		t.Logf("gaps %+v", r.Gaps)
	})
}

// certificateSet is what a rotation must change, and what it must keep.
type certificateSet struct {
	// endpoints, secrets and pods are by replica: the name of the certificate, the TDS and manager
	// certificates, and the UID.
	endpoints, pods map[string]string
	secrets         map[string][2][]byte
	authority       []byte
}

func (s *scene) certificates(t *testing.T) certificateSet {
	t.Helper()

	c := certificateSet{endpoints: map[string]string{}, pods: map[string]string{}, secrets: map[string][2][]byte{}}
	c.authority = s.e.secretValue(t, v1alpha1.CASecretName(s.group), "tls.crt")
	for name := range s.node {
		c.endpoints[name] = strings.Join(s.e.query(t, s.group, "master",
			"SELECT c.name FROM sys.database_mirroring_endpoints AS e JOIN sys.certificates AS c ON c.certificate_id "+
				"= e.certificate_id", "--replica", name), " ")
		secret := v1alpha1.ReplicaTLSSecretName(name)
		c.secrets[name], c.pods[name] = [2][]byte{
			s.e.secretValue(t, secret, "tls.crt"),
			s.e.secretValue(t, secret, "manager.crt"),
		}, s.e.podUID(t, name)
	}

	return c
}

// rotated checks the group after a rotation, and returns the writer's report.
func (s *scene) rotated(t *testing.T, before certificateSet) report {
	t.Helper()
	g := s.e.waitGroup(t, s.group, "healthy after the rotation", 2*time.Minute, healthy)
	t.Log(s.e.plugin(t, time.Minute, "status", s.group, "-n", namespace, "-vv").stdout)

	if g.Status.LastRequest.Result != v1alpha1.RequestDone ||
		!meta.IsStatusConditionTrue(g.Status.Conditions, v1alpha1.ConditionCertificatesCurrent) {
		t.Errorf("request %+v, memory %+v", g.Status.LastRequest, g.Status.Memory.Rotation)
	}

	after := s.certificates(t)
	for name, old := range before.secrets {
		if now := after.secrets[name]; after.endpoints[name] == before.endpoints[name] ||
			bytes.Equal(old[0], now[0]) ||
			bytes.Equal(old[1], now[1]) {
			t.Errorf("%s keeps a certificate; its endpoint offered %q and offers %q",
				name, before.endpoints[name], after.endpoints[name])
		}
	}

	if !bytes.Equal(before.authority, after.authority) {
		t.Error("the certificate authority has changed")
	}

	s.client.waitCount(t, 20, time.Minute)

	return s.client.check(t)
}
