package workload

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestPodsAreReplacedOneAtATimeSecondariesFirstAndThePrimaryLast(t *testing.T) {
	t.Parallel()
	all := []string{"shop-0", "shop-1", "shop-2"}
	const behind = "shop-1 is behind"
	for name, c := range map[string]struct {
		f     RolloutFacts
		want  string
		waits string
	}{
		"nothing is outdated":                              {RolloutFacts{Replicas: all, Holder: "shop-0", Successor: "shop-1"}, "", ""},
		"the last secondary first":                         {RolloutFacts{Replicas: all, Outdated: all, Holder: "shop-0", Successor: "shop-1"}, "shop-2", ""},
		"then the other":                                   {RolloutFacts{Replicas: all, Outdated: all[:2], Holder: "shop-0", Successor: "shop-1"}, "shop-1", ""},
		"the primary last":                                 {RolloutFacts{Replicas: all, Outdated: all[:1], Holder: "shop-0", Successor: "shop-1"}, "shop-0", ""},
		"a primary that is not the first":                  {RolloutFacts{Replicas: all, Outdated: all, Holder: "shop-2", Successor: "shop-1"}, "shop-1", ""},
		"not while a replica is behind":                    {RolloutFacts{Replicas: all, Outdated: all, Holder: "shop-0", Successor: "shop-1", Unhealthy: behind}, "", behind},
		"not while an operation runs":                      {RolloutFacts{Replicas: all, Outdated: all, Busy: "the switchover to shop-1", Holder: "shop-0", Successor: "shop-1"}, "", "the switchover to shop-1"},
		"not the primary without a target":                 {RolloutFacts{Replicas: all, Outdated: all[:1], Holder: "shop-0"}, "", "no replica can take over from shop-0 without data loss"},
		"a secondary that a person named":                  {RolloutFacts{Replicas: all, Outdated: all[1:2], Ordered: "shop-1", Recovering: true, Unhealthy: behind, Holder: "shop-0"}, "shop-1", ""},
		"a named primary without a target":                 {RolloutFacts{Replicas: all, Outdated: all[:1], Ordered: "shop-0", Holder: "shop-0"}, "", "no replica can take over from shop-0 without data loss"},
		"a named primary with a target":                    {RolloutFacts{Replicas: all, Outdated: all[:1], Ordered: "shop-0", Holder: "shop-0", Successor: "shop-1"}, "shop-0", ""},
		"not while a replica comes back":                   {RolloutFacts{Replicas: all, Outdated: all, Recovering: true, Holder: "shop-0", Successor: "shop-1"}, "", "the operator is bringing a replica back"},
		"the only replica there is":                        {RolloutFacts{Replicas: all[:1], Outdated: all[:1], Holder: "shop-0", Alone: true}, "shop-0", ""},
		"a broken one, though not healthy":                 {RolloutFacts{Replicas: all, Outdated: all, Broken: all[1:2], Holder: "shop-0", Unhealthy: behind}, "shop-1", ""},
		"a broken primary is left alone":                   {RolloutFacts{Replicas: all, Outdated: all, Broken: all[:1], Holder: "shop-0", Unhealthy: behind}, "", behind},
		"a broken one that is not outdated":                {RolloutFacts{Replicas: all, Outdated: all[:1], Broken: all[1:2], Holder: "shop-0", Unhealthy: behind}, "", behind},
		"the settings let nobody take over":                {RolloutFacts{Replicas: all, Outdated: all[:1], Holder: "shop-0", InPlace: "it is NONE"}, "", "it is NONE"},
		"a person accepts that":                            {RolloutFacts{Replicas: all, Outdated: all[:1], Holder: "shop-0", InPlace: "it is NONE", Allowed: true}, "shop-0", ""},
		"a person accepts it, but first comes a secondary": {RolloutFacts{Replicas: all, Outdated: all[:2], Holder: "shop-0", InPlace: "it is NONE", Allowed: true}, "shop-1", ""},
		"nobody takes over now, though a person asks":      {RolloutFacts{Replicas: all, Outdated: all[:1], Holder: "shop-0", Allowed: true}, "", "no replica can take over from shop-0 without data loss"},
		"nobody is primary":                                {RolloutFacts{Replicas: all, Outdated: all, Successor: "shop-1", Unhealthy: "no primary"}, "", "no primary"},
	} {
		if got, waits := NextRollout(c.f); got != c.want || waits != c.waits {
			t.Errorf("%s: %q, waits for %q; want %q, %q", name, got, waits, c.want, c.waits)
		}
	}
}

func TestFirstStart_HasAMinuteAndNoSecondTry(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 4, 5, 6, 7, 8, 0, time.UTC)
	started := func(ago time.Duration, restarts int32) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: v1alpha1.ContainerName, RestartCount: restarts,
				State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(now.Add(-ago))}}}}
		}
	}
	ready := func(p *corev1.Pod) {
		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	}
	for name, c := range map[string]struct {
		pod  *corev1.Pod
		want time.Duration
	}{
		"no container yet":                  {testPod("a", "n"), 0},
		"its image is not there":            {testPod("a", "n", imageMissing), 0},
		"it has just started":               {testPod("a", "n", started(10*time.Second, 0)), 50 * time.Second},
		"by a clock that is ahead":          {testPod("a", "n", started(-time.Hour, 0)), time.Minute},
		"it takes long":                     {testPod("a", "n", started(time.Hour, 0)), 0},
		"it has ended and was started":      {testPod("a", "n", started(time.Second, 1)), 0},
		"it is ready: nothing is in danger": {testPod("a", "n", started(time.Second, 0), ready), 0},
	} {
		if got := FirstStart(c.pod, now); got != c.want {
			t.Errorf("%s: %s left, want %s", name, got, c.want)
		}
	}
}
