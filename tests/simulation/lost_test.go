//go:build linux

package simulation

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// In the commit rule the empty replica would have to answer, and the group would stay blocked: the
// primary never returns.
func TestLostVolume_TheOtherReplicaTakesOverDuringTheSeeding(t *testing.T) {
	t.Parallel()

	for _, what := range []string{"lose-volume", "delete-pvc", "wipe-volume"} {
		t.Run(what, func(t *testing.T) {
			t.Parallel()

			if what != "lose-volume" {
				sample(t, 1, 2)
			}

			p := ordinaryWith(2,
				fault{at: quiet, what: "seeding-stalls", who: "node:0", length: 100 * time.Second},
				fault{at: quiet + time.Second, what: what, who: "node:2", length: 5 * time.Second},
				fault{at: quiet + 45*time.Second, what: "never", who: "primary"})

			r := simulate(t, p, passwords(t), testing.Verbose())
			if r.failed() || r.promotions != 2 || r.gap > time.Minute {
				t.Errorf("%d promotions, longest gap %s\n%s", r.promotions, r.gap, r.text())
			}
		})
	}
}

// The replica leaves the commit rule while it has no volume at all, as when its node is gone and a person
// has yet to decide.
func TestLostVolume_TheOtherReplicaTakesOverBeforeThereIsANewVolume(t *testing.T) {
	t.Parallel()

	p := ordinaryWith(2,
		fault{at: quiet, what: "lose-volume", who: "node:2", length: 2 * time.Minute},
		fault{at: quiet + 20*time.Second, what: "never", who: "primary"})
	r := simulate(t, p, passwords(t), testing.Verbose())
	if r.failed() || r.promotions != 2 || r.gap > time.Minute {
		t.Errorf("%d promotions, longest gap %s\n%s", r.promotions, r.gap, r.text())
	}
}

func TestLostVolume_IsReplacedInEveryTopology(t *testing.T) {
	t.Parallel()
	sample(t, 1, 2)

	for _, place := range []int{threeSync, twoSync, withWitness, twoSyncAndAsync, fiveSync} {
		for _, what := range []string{"lose-volume", "delete-pvc"} {
			top := topologies()[place]
			top.secondDatabase = true
			for _, who := range slices.Compact([]int{0, 1, len(top.modes) - 1}) {
				t.Run(fmt.Sprintf("%s/%s/%d", top.name, what, who), func(t *testing.T) {
					t.Parallel()
					p := ordinaryWith(2, fault{
						at:     quiet + 10*time.Second,
						what:   what,
						who:    fmt.Sprintf("node:%d", who),
						length: 20 * time.Second,
					})
					p.topology = top

					r := simulate(t, p, passwords(t), testing.Verbose())
					if replaced := r.seen.Replicas[who].Pod.PVCUID; r.failed() ||
						replaced != fmt.Sprintf("pvc-ag1-%d-1", who) {
						t.Errorf("the PVC is %s\n%s", replaced, r.text())
					}
				})
			}
		}
	}
}

// kubectl delete pvc --all: one volume after the other is replaced, and the primary's last.
func TestLostVolume_AllPVCsAreDeletedUnderRunningPods(t *testing.T) {
	t.Parallel()
	p := ordinaryWith(2,
		fault{at: quiet, what: "delete-pvc", who: "node:0"}, fault{at: quiet, what: "delete-pvc", who: "node:1"}, fault{
			at:   quiet,
			what: "delete-pvc",
			who:  "node:2",
		})

	r := simulate(t, p, passwords(t), testing.Verbose())
	for i, x := range r.seen.Replicas {
		if want := fmt.Sprintf("pvc-ag1-%d-1", i); x.Pod.PVCUID != want {
			t.Errorf("%s has PVC %s, want %s", x.Name, x.Pod.PVCUID, want)
		}
	}

	if t.Failed() || r.failed() || r.promotions != 2 {
		t.Errorf("%d promotions\n%s", r.promotions, r.text())
	}
}

// Neither can leave the commit rule: the primary alone is no majority. Under Required writes wait for the
// first new copy.
func TestLostVolume_BothSecondariesAtOnce(t *testing.T) {
	t.Parallel()
	sample(t, 1, 2)

	for _, place := range []int{threeSync, threeSyncRequired} {
		p := ordinaryWith(2,
			fault{at: quiet, what: "lose-volume", who: "node:1", length: 10 * time.Second},
			fault{at: quiet, what: "lose-volume", who: "node:2", length: 40 * time.Second})
		p.topology = topologies()[place]
		if r := simulate(t, p, passwords(t), testing.Verbose()); r.failed() {
			t.Error(r.text())
		}
	}
}
