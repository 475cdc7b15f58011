package images

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestUpgrade_WhichPodIsNext(t *testing.T) {
	t.Parallel()
	manual := func(u *Upgrade, _ *workload.RolloutFacts) {
		u.Group.Spec.Rollout = &v1alpha1.RolloutSpec{MajorVersion: v1alpha1.MajorVersionManual}
	}
	for name, c := range map[string]struct {
		image       string
		runs        []string // by ordinal; db-0 is the primary
		change      func(*Upgrade, *workload.RolloutFacts)
		next, waits string
	}{
		"secondaries first":  {v2025, []string{v2022, v2022, v2022}, manual, "db-2", ""},
		"asynchronous first": {v2025, []string{v2022, v2022, v2022}, func(u *Upgrade, _ *workload.RolloutFacts) { u.Snapshot.Replicas[1].Mode = ag.ModeAsynchronous }, "db-1", ""},
		"Automatic":          {v2025, []string{v2022, v2025, v2025}, nil, "db-0", ""},
		"Manual":             {v2025, []string{v2022, v2025, v2025}, manual, "", "kubectl mssql failover db -n prod"},
		"Manual, with a restart request": {v2025, []string{v2022, v2025}, func(u *Upgrade, f *workload.RolloutFacts) {
			manual(u, f)
			f.Allowed, f.Ordered = true, "db-0"
		}, "", "kubectl mssql failover db"},
		"Manual, but not caught up": {v2025, []string{v2022, v2025}, func(u *Upgrade, f *workload.RolloutFacts) { manual(u, f); f.Unhealthy = "behind" }, "", "behind"},
		"Manual, another build":     {"16.0.9.9", []string{v2022, "16.0.9.9"}, manual, "db-0", ""},
		"Manual, alone":             {v2025, []string{v2022}, manual, "", "kubectl mssql restart db -n prod"},
		"Manual, alone, requested":  {v2025, []string{v2022}, func(u *Upgrade, f *workload.RolloutFacts) { manual(u, f); f.Allowed = true }, "db-0", ""},
		"the old primary at once": {v2025, []string{v2025, v2022, v2025}, func(_ *Upgrade, f *workload.RolloutFacts) {
			f.Unhealthy, f.Busy = "behind", "db-2 is stopping"
		}, "db-1", ""},
		"a new replica is seeded first": {v2025, []string{v2022, v2025, v2022}, func(_ *Upgrade, f *workload.RolloutFacts) {
			f.Unhealthy, f.Broken = "seeding", []string{"db-2"}
		}, "", "seeding"},
		"unless its pod cannot start": {v2025, []string{v2022, v2025, v2022}, func(u *Upgrade, f *workload.RolloutFacts) {
			f.Unhealthy, f.Broken, u.Failing = "down", []string{"db-2"}, []string{"db-2"}
		}, "db-2", ""},
		"but not during a failover": {v2025, []string{v2025, v2022}, func(u *Upgrade, f *workload.RolloutFacts) { u.Operation, f.Busy = true, "a failover" }, "", "a failover"},
		"taken back":                {v2022, []string{v2022, v2022, v2025}, nil, "", "kubectl mssql reinit db db-2 -n prod"},
		"taken back with another change": {v2022, []string{v2022, v2025}, func(_ *Upgrade, f *workload.RolloutFacts) {
			f.Outdated = f.Replicas
		}, "", "kubectl mssql reinit db db-1"},
	} {
		g := &v1alpha1.SQLServerAvailabilityGroup{}
		g.Namespace, g.Name, g.Status.Version = "prod", "db", c.runs[0]
		u := Upgrade{Group: g, Image: recorded{Accepted: c.image, Version: c.image}, Images: map[string]string{}}
		if ag.NewerMajor(c.image, c.runs[0]) {
			u.Image.Previous = c.runs[0]
		}
		f := workload.RolloutFacts{Holder: "db-0", Alone: len(c.runs) == 1}
		for i, version := range c.runs {
			r := ag.Replica{Name: g.ReplicaName(i), Mode: ag.ModeSynchronous, Local: ag.Local{Version: version}}
			u.Snapshot.Replicas, u.Images[r.Name], f.Replicas = append(u.Snapshot.Replicas, r), version, append(f.Replicas, r.Name)
			if version != c.image {
				f.Outdated = append(f.Outdated, r.Name)
			}
			if i == 1 {
				f.Successor = r.Name
			}
		}
		if c.change != nil {
			c.change(&u, &f)
		}
		if next, waits := workload.NextRollout(u.Apply(f, f.Outdated)); next != c.next || !strings.Contains(waits, c.waits) {
			t.Errorf("%s: %q, waiting because %q", name, next, waits)
		}
	}
}
