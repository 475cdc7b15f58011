package e2e

import (
	"context"
	"regexp"
	"strconv"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
)

var paceLine = regexp.MustCompile(`(?m)^kubectl_mssql_controller_((?:groups_|passes_|glances_|wakes_)\S+) (\S+)$`)

// pace returns the acting controller's metrics about resting, without their prefix.
func (e *env) pace(t *testing.T) map[string]float64 {
	t.Helper()

	c, err := kubernetes.NewForConfig(e.config)
	pod := e.actingController(t)
	if err != nil || pod == nil {
		t.Fatalf("no acting controller: %v", err)
	}

	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()

	text, err := c.CoreV1().Pods(pod.Namespace).ProxyGet("http", pod.Name, "8080", "/metrics", nil).DoRaw(ctx)
	if err != nil {
		t.Fatal(err)
	}

	values := map[string]float64{}
	for _, line := range paceLine.FindAllStringSubmatch(string(text), -1) {
		values[line[1]], _ = strconv.ParseFloat(line[2], 64)
	}

	return values
}

// restsSoon reports whether the only group begins to rest within 15 s. After some faults it stays awake for longer.
func (e *env) restsSoon(t *testing.T) bool {
	t.Helper()

	return wait.PollUntilContextTimeout(t.Context(), 500*time.Millisecond, 15*time.Second, true,
		func(context.Context) (bool, error) {
			return e.pace(t)["groups_resting"] == 1, nil
		}) == nil
}

// waitResting waits until the only group rests, and has had no pass for five times the pause between
// those of a group that is awake.
func (e *env) waitResting(t *testing.T) {
	t.Helper()
	var last map[string]float64
	same := 0

	err := wait.PollUntilContextTimeout(t.Context(), 2*time.Second, 150*time.Second, true,
		func(context.Context) (bool, error) {
			now := e.pace(t)
			if same++; now["groups_resting"] != 1 || now["passes_total"] != last["passes_total"] {
				same = 0
			}

			last = now

			return same == 5, nil
		})
	if err != nil {
		t.Fatalf("the group does not rest: %v", last)
	}

	t.Logf("at rest: %v", last)
}

func TestRest_AFailureWakesTheGroup(t *testing.T) {
	e := shared
	restTime(t)
	e.freshControllers(t)
	e.ensureGroup(t, three)
	// slack is for a busy machine. A failure that only the next pass finds takes up to a minute longer.
	const slack = 5
	for _, o := range outages() {
		if o.name != "sqlservr killed (kill -9)" && o.name != "node silent" {
			continue
		}

		t.Run(o.name, func(t *testing.T) {
			lose := o.lose
			o.lose = func(t *testing.T, s *scene) {
				e.waitResting(t)
				lose(t, s)
			}
			seen := e.measure(t, o)
			t.Logf("client-seen outage: %.1f s, target %g s; afterwards: %v", seen, o.limit, e.pace(t))

			if seen > o.limit+slack {
				t.Error("the outage is too long")
			}
		})
	}
}
