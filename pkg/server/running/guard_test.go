package running

import (
	"os"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

// kinds reads the constants from the source, so that a new one cannot be left out.
func kinds(t *testing.T) (all []Kind) {
	t.Helper()

	source, err := os.ReadFile("guard.go")
	if err != nil {
		t.Fatal(err)
	}

	for _, m := range regexp.MustCompile(`Kind = "(\w+)"`).FindAllSubmatch(source, -1) {
		all = append(all, Kind(m[1]))
	}

	if len(all) != len(rulesByKind) {
		t.Fatalf("the table has %d rows for the kinds %v", len(rulesByKind), all)
	}

	return all
}

func eachPair(t *testing.T, check func(Work, Change, Verdict)) {
	t.Helper()

	all := kinds(t)
	for _, work := range all {
		for _, change := range all {
			for _, replicas := range [][]string{nil, {"a"}, {"b"}} {
				for bits := range 16 {
					w := Work{
						Kind:    work,
						Replica: "a",
						Idle:    bits&1 != 0 && rulesByKind[work].loss != "",
						Request: bits&2 != 0,
					}
					c := Change{Kind: change, Replicas: replicas, WritesRequest: bits&4 != 0, Overrides: bits&8 != 0}
					check(w, c, Guard(w, c))
				}
			}
		}
	}
}

func TestGuard_AllOrderedPairs(t *testing.T) {
	t.Parallel()
	long := []Kind{Seeding, Recovery, Upgrade, Backup, Restore, Import, InitScript, Cutover}
	stops := []Kind{Failover, Switchover, Rollout, Restart, Scaling, Fence, Hibernation}
	eachPair(t, func(w Work, c Change, v Verdict) {
		held := v.Outcome == Waits || v.Outcome == Refused
		elsewhere := slices.Contains(c.Replicas, "b")

		hit := slices.Contains(long, w.Kind) && slices.Contains(stops, c.Kind) && !elsewhere
		override := Guard(w, Change{Kind: Restart, Replicas: []string{"a"}})
		for fault, found := range map[string]bool{
			"no reason":               v.Outcome != Proceeds && v.Reason == "",
			"only a wait has a limit": (v.Outcome == Waits) != (v.Limit > 0) || v.Limit > 6*time.Hour,
			"a wait for idle work":    v.Outcome == Waits && w.Idle,
			"a failover is held up": c.Kind == Failover &&
				held &&
				w.Kind != RoleChange &&
				w.Kind != Switchover,
			"work is stopped without a word": hit && v.Outcome == Proceeds,
			"a request is lost without a word": w.Request &&
				c.WritesRequest &&
				v.Outcome != Refused &&
				v.Outcome != Interrupts,
			"a rollout does not wait": hit &&
				c.Kind == Rollout &&
				!c.WritesRequest &&
				!w.Idle &&
				v.Outcome != Waits,
			"a hibernation does not wait": hit &&
				c.Kind == Hibernation &&
				!c.WritesRequest &&
				!w.Idle &&
				v.Outcome != Follows,
			"a hibernation holds up a change": w.Kind == Hibernation && !w.Request && held,
			"a wait for another replica":      c.Kind == Rollout && elsewhere && v.Outcome == Waits,
			"the override does not work": c.Kind == Rollout &&
				v.Outcome == Waits &&
				override.Outcome != Interrupts,
			"an edit of the spec is refused": (c.Kind == Rollout || c.Kind == Scaling) &&
				!c.WritesRequest &&
				v.Outcome == Refused,
		} {
			if found {
				t.Errorf("%s: %+v, then %+v: %+v", fault, w, c, v)
			}
		}
	})
}

func TestGuard_WaitsFormNoCycle(t *testing.T) {
	t.Parallel()
	waitsFor := map[Kind][]Kind{}
	eachPair(t, func(w Work, c Change, v Verdict) {
		if v.Outcome == Waits && !slices.Contains(waitsFor[c.Kind], w.Kind) {
			waitsFor[c.Kind] = append(waitsFor[c.Kind], w.Kind)
		}
	})

	var walk func(path ...Kind)
	walk = func(path ...Kind) {
		for _, next := range waitsFor[path[len(path)-1]] {
			if slices.Contains(path, next) {
				t.Fatalf("%v waits for %s", path, next)
			}

			walk(append(path, next)...)
		}
	}
	for kind := range waitsFor {
		walk(kind)
	}
}

func TestReleased_ChangesThatDidNotWait(t *testing.T) {
	t.Parallel()
	released.Check(t, "running work", func(_ *testing.T, r *released.Release) {
		if Guard(Work{Kind: PodReplacement}, Change{Kind: Pause}).Outcome == Waits {
			r.Broken("a pause begins at once during a rollout", "it waits")
		}

		if Guard(Work{Kind: Restore}, Change{Kind: Rollout}).Outcome == Waits {
			r.Broken("a rollout interrupts it", "it waits")
		}
	})
}
