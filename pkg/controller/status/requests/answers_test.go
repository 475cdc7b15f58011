package requests

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

func TestARestartIsAnsweredWhenEveryPodThatItNamesWasMadeForItAndIsReady(t *testing.T) {
	t.Parallel()
	order := func(target string) string {
		return v1alpha1.Request{ID: "r1", Kind: v1alpha1.RequestRestart, Target: target, By: "ann"}.String()
	}

	run := func(target string, change func(*Facts)) v1alpha1.LastRequestStatus {
		g, sc, _ := statustest.HealthyGroup()
		f := Facts{Scope: sc, Now: statustest.Now}
		g.Annotations = map[string]string{v1alpha1.AnnotationRequest: order(target)}
		change(&f)

		f.Scope.Restart = scope.GroupRestart(g)
		f.Scope.RestartRefused = scope.RestartRefusal(f.Scope.Restart, g)
		for _, name := range f.Scope.Server.Replicas {
			if p := f.Scope.Pods[name]; p != nil && scope.RestartDue(f.Scope.Restart, p) {
				f.Scope.PendingRestarts = append(f.Scope.PendingRestarts, name)
			}
		}

		f.Fill(server.Of(g))

		s := g.Status
		if s.LastRequest == nil {
			t.Fatal("no answer")
		}

		handled := s.Memory != nil && s.Memory.HandledRequest == "r1"
		if handled != (s.LastRequest.Result != v1alpha1.RequestRunning) {
			t.Errorf("handled %v, result %s", handled, s.LastRequest.Result)
		}

		return *s.LastRequest
	}
	restarted := func(names ...int) func(*Facts) {
		return func(f *Facts) {
			for _, i := range names {
				f.Scope.Pods[fmt.Sprintf(
					"shop-%d", i,
				)].Annotations = map[string]string{v1alpha1.AnnotationRestart: "r1"}
			}
		}
	}
	for name, c := range map[string]struct {
		target string
		change func(*Facts)
		want   string
	}{
		"nothing done yet":       {target: "", change: restarted(), want: v1alpha1.RequestRunning},
		"two of three":           {target: "", change: restarted(1, 2), want: v1alpha1.RequestRunning},
		"all":                    {target: "", change: restarted(0, 1, 2), want: v1alpha1.RequestDone},
		"the named one":          {target: "shop-1", change: restarted(1), want: v1alpha1.RequestDone},
		"another than the named": {target: "shop-1", change: restarted(2), want: v1alpha1.RequestRunning},
		"no such replica":        {target: "shop-9", change: restarted(), want: v1alpha1.RequestRefused},
		"made anew, not ready yet": {
			target: "shop-1",
			change: func(f *Facts) { restarted(1)(f); f.Scope.Pods["shop-1"].Status = corev1.PodStatus{} },
			want:   v1alpha1.RequestRunning,
		},
		"gone, not yet made anew": {
			target: "shop-1",
			change: func(f *Facts) { delete(f.Scope.Pods, "shop-1") },
			want:   v1alpha1.RequestRunning,
		},
		"an order without a target": {
			target: "",
			change: func(f *Facts) { delete(f.Scope.Pods, "shop-0"); restarted(1, 2)(f) },
			want:   v1alpha1.RequestRunning,
		},
	} {
		if got := run(c.target, c.change); got.Result != c.want || got.Kind != "restart" {
			t.Errorf("%s: %+v, want %s", name, got, c.want)
		}
	}
}
