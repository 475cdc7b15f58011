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
	automatic := func(u *Upgrade, _ *workload.RolloutFacts) {
		u.Group.Spec.Rollout = &v1alpha1.RolloutSpec{MajorVersion: v1alpha1.MajorVersionAutomatic}
	}
	for name, c := range map[string]struct {
		image       string
		runs        []string // by ordinal; db-0 is the primary
		change      func(*Upgrade, *workload.RolloutFacts)
		next, waits string
	}{
		"secondaries first": {
			image:  v2025,
			runs:   []string{v2022, v2022, v2022},
			change: manual,
			next:   "db-2",
			waits:  "",
		},
		"asynchronous first": {
			image:  v2025,
			runs:   []string{v2022, v2022, v2022},
			change: func(u *Upgrade, _ *workload.RolloutFacts) { u.Snapshot.Replicas[1].Mode = ag.ModeAsynchronous },
			next:   "db-1",
			waits:  "",
		},
		"Automatic":  {image: v2025, runs: []string{v2022, v2025, v2025}, change: automatic, next: "db-0", waits: ""},
		"by default": {image: v2025, runs: []string{v2022, v2025, v2025}, waits: "kubectl mssql failover db -n prod"},
		"Manual": {
			image:  v2025,
			runs:   []string{v2022, v2025, v2025},
			change: manual,
			next:   "",
			waits:  "kubectl mssql failover db -n prod",
		},
		"Manual, with a restart request": {
			image: v2025,
			runs:  []string{v2022, v2025},
			change: func(u *Upgrade, f *workload.RolloutFacts) {
				manual(u, f)
				f.PrimaryRestartRequested = true
				f.RestartTarget = "db-0"
			},
			next:  "",
			waits: "kubectl mssql failover db",
		},
		"Manual, but not caught up": {
			image:  v2025,
			runs:   []string{v2022, v2025},
			change: func(u *Upgrade, f *workload.RolloutFacts) { manual(u, f); f.WhyUnhealthy = "behind" },
			next:   "",
			waits:  "behind",
		},
		"Manual, another build": {
			image:  "16.0.9.9",
			runs:   []string{v2022, "16.0.9.9"},
			change: manual,
			next:   "db-0",
			waits:  "",
		},
		"Manual, alone": {
			image:  v2025,
			runs:   []string{v2022},
			change: manual,
			next:   "",
			waits:  "kubectl mssql restart db -n prod",
		},
		"Manual, alone, requested": {
			image:  v2025,
			runs:   []string{v2022},
			change: func(u *Upgrade, f *workload.RolloutFacts) { manual(u, f); f.PrimaryRestartRequested = true },
			next:   "db-0",
			waits:  "",
		},
		"the old primary at once": {
			image: v2025,
			runs:  []string{v2025, v2022, v2025},
			change: func(_ *Upgrade, f *workload.RolloutFacts) {
				f.WhyUnhealthy = "behind"
				f.WhyBusy = "db-2 is stopping"
			},
			next:  "db-1",
			waits: "",
		},
		"a new replica is seeded first": {
			image: v2025,
			runs:  []string{v2022, v2025, v2022},
			change: func(_ *Upgrade, f *workload.RolloutFacts) {
				f.WhyUnhealthy = "seeding"
				f.Broken = []string{"db-2"}
			},
			next:  "",
			waits: "seeding",
		},
		"unless its pod cannot start": {
			image: v2025,
			runs:  []string{v2022, v2025, v2022},
			change: func(u *Upgrade, f *workload.RolloutFacts) {
				f.WhyUnhealthy = "down"
				f.Broken = []string{"db-2"}
				u.Failing = []string{"db-2"}
			},
			next:  "db-2",
			waits: "",
		},
		"but not during a failover": {
			image: v2025,
			runs:  []string{v2025, v2022},
			change: func(u *Upgrade, f *workload.RolloutFacts) {
				u.OperationInProgress = true
				f.WhyBusy = "a failover"
			},
			next:  "",
			waits: "a failover",
		},
		"taken back": {
			image:  v2022,
			runs:   []string{v2022, v2022, v2025},
			change: nil,
			next:   "",
			waits:  "kubectl mssql reinit db db-2 -n prod",
		},
		"taken back with another change": {
			image: v2022,
			runs:  []string{v2022, v2025},
			change: func(_ *Upgrade, f *workload.RolloutFacts) {
				f.Outdated = f.Replicas
			},
			next:  "",
			waits: "kubectl mssql reinit db db-1",
		},
	} {
		g := &v1alpha1.SQLServerAvailabilityGroup{}
		g.Namespace = "prod"
		g.Name = "db"

		g.Status.Version = c.runs[0]
		u := Upgrade{Group: g, Image: recorded{Accepted: c.image, Version: c.image}, Images: map[string]string{}}
		if ag.NewerMajor(c.image, c.runs[0]) {
			u.Image.Previous = c.runs[0]
		}

		f := workload.RolloutFacts{Holder: "db-0", PrimaryIsOnlyDataReplica: len(c.runs) == 1}
		for i, version := range c.runs {
			r := ag.Replica{Name: g.ReplicaName(i), Mode: ag.ModeSynchronous, Local: ag.Local{Version: version}}
			u.Snapshot.Replicas, u.Images[r.Name], f.Replicas = append(u.Snapshot.Replicas, r), version,
				append(f.Replicas, r.Name)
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

		if next, waits := workload.NextRollout(u.Apply(f, f.Outdated)); next != c.next ||
			!strings.Contains(waits.String(), c.waits) {
			t.Errorf("%s: %q, waiting because %q", name, next, waits)
		}
	}
}
