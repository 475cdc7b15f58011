package agops_test

import (
	"strings"
	"testing"
	"time"
)

func TestFailedAttempts_EndWithTheirCause(t *testing.T) {
	t.Parallel()

	repair := func(w *world) { w.fault = nil }

	for name, test := range map[string]struct {
		refused string
		end     func(*world)
	}{
		"a database joins":      {"ADD DATABASE", repair},
		"a database is removed": {"ADD DATABASE", func(w *world) { w.policy.Databases = nil }},
		"a replica joins":       {"ADD REPLICA", repair},
		"a replica is removed": {"ADD REPLICA", func(w *world) {
			w.policy.Replicas = w.policy.Replicas[:2]
			w.servers = w.servers[:2]
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			w := newWorld(3)
			replicas, servers := w.policy.Replicas, w.servers
			w.policy.Replicas, w.servers = replicas[:2], servers[:2]
			e := w.engine()
			settle(t, w, e, 60)

			runFor := func(duration time.Duration) {
				for range duration / (10 * time.Second) {
					if _, err := e.Step(t.Context(), key); err != nil {
						t.Fatal(err)
					}

					w.clock.Step(10 * time.Second)
				}
			}

			w.policy.Replicas, w.servers = replicas, servers

			w.policy.Databases = []string{"app"}
			w.fault = func(_ int, what string) faultKind {
				if strings.Contains(what, test.refused) {
					return notExecuted
				}

				return noFault
			}
			if runFor(5 * time.Minute); len(w.memory.Setup) == 0 {
				t.Fatal("no failure is remembered")
			}

			test.end(w)

			if runFor(2 * time.Minute); len(w.memory.Setup) > 0 {
				t.Errorf("the memory keeps %+v", w.memory.Setup)
			}
		})
	}
}
