package agops

import (
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/decide"
)

// encrypted is [wholeGroup] of three, of which some have the certificate of its database.
func encrypted(holders ...string) *Report {
	r := wholeGroup(3)

	r.Policy.Initialized = true
	need := ag.CertificateNeed{Thumbprint: "AA", Database: "app", InGroup: true}
	for i := range r.Snapshot.Replicas {
		x := &r.Snapshot.Replicas[i]

		r.Policy.Replicas = append(r.Policy.Replicas, ag.ReplicaPolicy{Name: x.Name, Mode: x.Mode, AutoFailover: true})
		x.Manager.Keys = (&ag.Keys{})
		if slices.Contains(holders, x.Name) {
			x.Manager.Keys = &ag.Keys{Held: []string{"AA"}, Needed: []ag.CertificateNeed{need}}
		}
	}

	r.Memory.Certificates = ag.Certificates{{CertificateNeed: need, Holders: holders}}

	return r
}

// Until redo reaches the change of the key, such a secondary is SYNCHRONIZED like the others.
func TestCertificates_AReplicaWithoutOneIsNoSafeTarget(t *testing.T) {
	t.Parallel()
	r := encrypted("a", "b")

	all := decide.Decide(decide.Input{
		Policy:    r.Policy,
		Authority: r.Authority,
		Snapshot:  r.Snapshot,
		Memory:    r.Memory,
	}).Readiness
	for _, x := range all {
		if lacks := strings.Contains(x.Message,
			"lacks certificate 0xAA of database app"); lacks != (x.Replica == "c") || (lacks && x.CanBePromoted) {
			t.Errorf("%+v", x)
		}
	}

	if len(all) < 2 {
		t.Errorf("got %+v", all)
	}
}

func TestCertificates_JoiningAndSeedingWait(t *testing.T) {
	t.Parallel()

	for step, change := range map[stepKind]func(*ag.Replica){
		stepJoin: func(c *ag.Replica) {
			c.Local.Role = ag.RoleNone
			c.Local.Databases = nil
			c.SeenByPrimary = nil
		},
		stepRestartSeeding: func(c *ag.Replica) {
			c.Local.Databases = nil
			c.SeenByPrimary.Databases = nil
			c.SeenByPrimary.SeedingFailed = []string{"app"}
		},
	} {
		for _, holders := range [][]string{{"a", "b"}, {"a", "b", "c"}} {
			r := encrypted(holders...)
			r.Authority.Sequences = nil
			change(r.Snapshot.Find("c"))

			plan := (&Setup{}).Plan(r.Policy, r.Memory, r.Snapshot, r.Authority, nil, r.Now)
			waits := plan.Step == nil &&
				len(plan.Report.Blocks) == 1 &&
				plan.Report.Blocks[0].Reason == ag.ReasonCertificateMissing
			if goes := plan.Step != nil && plan.Step.kind == step; waits != (len(holders) == 2) || goes == waits {
				t.Errorf("%s with the certificate on %v: %+v", step, holders, plan.Report)
			}
		}
	}
}

func TestCertificates_TheVolumeWithTheLastCopyIsKept(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		holders      []string
		of, failure  string
		kept, person bool
	}{
		"of the primary":           {holders: []string{"a"}, of: "a", failure: "", kept: true, person: false},
		"of a secondary":           {holders: []string{"c"}, of: "c", failure: "", kept: true, person: false},
		"that cannot be copied":    {holders: []string{"c"}, of: "c", failure: "it is down", kept: true, person: true},
		"the primary has it too":   {holders: []string{"a", "c"}, of: "c", failure: "", kept: false, person: false},
		"the secondary has it too": {holders: []string{"a", "b"}, of: "a", failure: "", kept: false, person: false},
	} {
		r := encrypted(c.holders...)
		r.Memory.Certificates[0].Error = c.failure
		for i := range r.Snapshot.Replicas { // as when all volumes are replaced in turn
			r.Snapshot.Replicas[i].Pod.VolumeLoss = ag.VolumeDeleting
		}

		if h := r.VolumeHold(c.of); strings.Contains(h.Why, "last copy of certificate 0xAA") != c.kept ||
			h.NeedsPerson != c.person {
			t.Errorf("%s: %+v", name, h)
		}
	}
}
