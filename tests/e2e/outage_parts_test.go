package e2e

import (
	"fmt"
	"regexp"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// operatorGoal is the operator's share of an outage, in seconds.
const operatorGoal = 0.5

// outageParts says where the seconds of one outage went.
type outageParts struct {
	// server is from FAILOVER until the first database has recovered.
	server float64
	// operator is the rest of the time until the new primary has its label. It begins with the last commit before a
	// switchover, or when the pod's status shows a crash.
	operator float64
	// others is what remains of the outage: the kubelet's report of the crash, the Service's route, and
	// the client's login.
	others float64
}

// measureParts is measure for a planned move or a crash.
func (e *env) measureParts(t *testing.T, o outage) (gap float64, p outageParts) {
	t.Helper()
	var s *scene
	var watching sync.WaitGroup
	var began, labeled time.Time
	var primary string
	lose := o.lose
	stop := func() {}
	o.lose = func(t *testing.T, in *scene) {
		s = in

		pods, err := e.quick.Watch(t.Context(), &corev1.PodList{}, client.InNamespace(namespace), client.MatchingLabels{
			v1alpha1.LabelInstance: s.group,
		},
			// otherwise it needs a cache that has caught up with etcd
			&client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: "0"}})
		if err != nil {
			t.Fatal(err)
		}

		stop = pods.Stop
		watching.Go(func() {
			for event := range pods.ResultChan() {
				switch pod, ok := event.Object.(*corev1.Pod); {
				case !ok || primary != "":
				case pod.Name != s.primary && pod.Labels[v1alpha1.LabelRole] == v1alpha1.RolePrimary:
					labeled, primary = time.Now(), pod.Name
				case pod.Name == s.primary &&
					began.IsZero() &&
					(restarts(pod) > s.restarts[pod.Name] || pod.Status.ContainerStatuses[0].State.Running == nil):
					began = time.Now()
				}
			}
		})
		lose(t, s)
	}
	gap = e.measure(t, o)
	stop()
	watching.Wait()

	if o.name == plannedMove {
		began = s.client.check(t).longest().From
	}

	if began.IsZero() || primary == "" {
		t.Fatalf("the watch has missed the beginning (%v) or the new primary (%q)", began, primary)
	}

	p.server = roleChange(t, e.kubectl(
		t, "-n", namespace, "logs", primary, "--since-time", began.Add(-time.Second).UTC().Format(time.RFC3339),
	).must(t, 0).stdout)
	p.operator = labeled.Sub(began).Seconds() - p.server
	p.others = gap - p.server - p.operator
	t.Logf("%.2f s: %+.2f", gap, p)

	return gap, p
}

func (r report) longest() (longest gap) {
	for _, g := range r.Gaps {
		if g.Seconds > longest.Seconds {
			longest = g
		}
	}

	return longest
}

var roleChangeLines = regexp.MustCompile(
	`(?m)^(\S+ \S+) .* to 'RESOLVING_PENDING_FAILOVER'(?s:.*?)^(\S+ \S+) .*Recovery is complete`,
)

// roleChange returns the seconds that a promotion took, by the server's error log.
func roleChange(t *testing.T, log string) float64 {
	t.Helper()

	m := roleChangeLines.FindStringSubmatch(log)
	if m == nil {
		t.Fatal("the new primary's log shows no promotion")
	}

	from, errFrom := time.Parse(time.DateTime, m[1])
	to, errTo := time.Parse(time.DateTime, m[2])
	if errFrom != nil || errTo != nil {
		t.Fatal(errFrom, errTo)
	}

	return to.Sub(from).Seconds()
}

func partsRow(name string, all []outageParts) string {
	medianOf := func(of func(outageParts) float64) float64 {
		var values []float64
		for _, p := range all {
			values = append(values, of(p))
		}

		return median(values)
	}
	own := medianOf(func(p outageParts) float64 { return p.operator })

	return fmt.Sprintf("| %s | %.2f s | %.2f s | ≤ %g s, %s | %.2f s |", name, medianOf(func(p outageParts) float64 {
		return p.server
	}),
		own, operatorGoal, met(own <= operatorGoal), medianOf(func(p outageParts) float64 { return p.others }))
}

func met(is bool) string {
	if is {
		return "met"
	}

	return "not met"
}
