package images

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

const v2019, v2022, v2025 = "15.0.4375.4", "16.0.4165.4", "17.0.1000.7"

type recorded = v1alpha1.ImageStatus

func TestCheck(t *testing.T) {
	t.Parallel()
	old, good := recorded{Accepted: "old"}, v1alpha1.ReasonAsExpected
	upgrading := recorded{Accepted: "new", Version: v2025, Previous: "old"}
	const microsofts = "mcr.microsoft.com/mssql/server:2019-CU32-ubuntu-20.04"
	const mirrored, dated = "registry.example/sql:2022-CU16-fts", "registry.example/sql:2022-03-01"
	for name, c := range map[string]struct {
		change func(*Facts)
		want   recorded
		reason string
		probes bool
	}{
		"at rest":           {func(f *Facts) { f.Wanted = "old" }, old, good, false},
		"never started":     {func(f *Facts) { f.Started = false }, recorded{Accepted: "new"}, "", false},
		"being pulled":      {func(*Facts) {}, old, v1alpha1.ReasonCheckingImage, true},
		"wrong tag":         {func(f *Facts) { f.Probe.PullFailure = "not found" }, old, v1alpha1.ReasonImagePullFailed, true},
		"an older build":    {func(f *Facts) { f.Probe = Finding{Done: true, Version: "16.0.1000.6"} }, recorded{Accepted: "new", Version: "16.0.1000.6"}, good, true},
		"a newer major":     {func(f *Facts) { f.Probe = Finding{Done: true, Version: v2025} }, upgrading, good, true},
		"an older major":    {func(f *Facts) { f.Probe = Finding{Done: true, Version: v2019} }, recorded{Accepted: "old", Refused: "new", RefusedVersion: v2019}, v1alpha1.ReasonDowngrade, true},
		"another program":   {func(f *Facts) { f.Probe = Finding{Done: true, NoServer: true} }, recorded{Accepted: "old", Refused: "new"}, v1alpha1.ReasonNotSQLServer, true},
		"without a version": {func(f *Facts) { f.Probe = Finding{Done: true} }, recorded{Accepted: "new"}, good, true},
		"a newer major without the edition": {
			func(f *Facts) { f.Edition, f.Probe = "Web", Finding{Done: true, Version: v2025} },
			recorded{Accepted: "old", Refused: "new", RefusedVersion: v2025}, v1alpha1.ReasonEditionNotInVersion, true,
		},
		"an older major without the edition": {
			func(f *Facts) {
				f.Edition, f.Primary.Version, f.Probe = "StandardDeveloper", "", Finding{Done: true, Version: v2022}
			},
			recorded{Accepted: "old", Refused: "new", RefusedVersion: v2022}, v1alpha1.ReasonEditionNotInVersion, true,
		},
		"an update of a server that runs although its version should lack the edition": {
			func(f *Facts) {
				f.Edition, f.Primary.Version, f.Probe = "Web", v2025, Finding{Done: true, Version: v2025}
			}, recorded{Accepted: "new", Version: v2025}, good, true,
		},
		"without a version, but with Microsoft's tag": {
			func(f *Facts) { f.Wanted, f.Probe = microsofts, Finding{Done: true} }, recorded{Accepted: "old", Refused: microsofts, RefusedVersion: "15"}, v1alpha1.ReasonDowngrade, true,
		},
		"without a version, but with Microsoft's tag in another repository": {
			func(f *Facts) { f.Wanted, f.Probe, f.Manual = mirrored, Finding{Done: true}, true }, recorded{Accepted: mirrored, Version: "16"}, good, true,
		},
		"without a version, where a person starts an upgrade": {
			func(f *Facts) { f.Wanted, f.Probe, f.Manual = dated, Finding{Done: true}, true }, recorded{Accepted: dated, Previous: "old"}, good, true,
		},
		"without a version, after the restart": {
			func(f *Facts) {
				f.Recorded, f.Primary.Image, f.Manual = recorded{Accepted: "new", Previous: "old"}, "new", true
			}, recorded{Accepted: "new"}, good, false,
		},
		"a newer major while the primary has no pod": {
			func(f *Facts) { f.Primary, f.Probe = Server{Version: v2022}, Finding{Done: true, Version: v2025} }, upgrading, good, true,
		},
		"a wrong tag during an upgrade": {func(f *Facts) { f.Recorded, f.Wanted, f.Probe.PullFailure = upgrading, "wrong", "no" }, upgrading, v1alpha1.ReasonImagePullFailed, true},
		"taken back":                    {func(f *Facts) { f.Recorded, f.Wanted = upgrading, "old" }, recorded{Accepted: "old", Version: v2022}, good, false},
		"switched over":                 {func(f *Facts) { f.Recorded, f.Primary = upgrading, Server{"new", v2025, true} }, recorded{Accepted: "new", Version: v2025}, good, false},
		"taken back, but a failover has upgraded the databases": {
			func(f *Facts) {
				f.Recorded, f.Wanted, f.Primary = recorded{Accepted: "old", Version: v2022}, "old", Server{"new", v2025, true}
			},
			recorded{Accepted: "new", Version: v2025, Refused: "old", RefusedVersion: v2022}, v1alpha1.ReasonDowngrade, false,
		},
		"after an older operator, with an image that admission rewrites": {
			func(f *Facts) { f.Recorded, f.RolledOut, f.Primary.Image = recorded{}, true, "mirror/new" }, recorded{Accepted: "new"}, good, false,
		},
		"after an older operator, in its rollout":     {func(f *Facts) { f.Recorded, f.Ready = recorded{}, []string{"old", "new"} }, recorded{Accepted: "new"}, good, false},
		"after an older operator, before its rollout": {func(f *Facts) { f.Recorded = recorded{} }, old, v1alpha1.ReasonCheckingImage, true},
	} {
		f := Facts{Wanted: "new", Recorded: old, Started: true, Ready: []string{"old"}, Primary: Server{"old", v2022, true}, Probe: Finding{Pod: "db-probe"}}
		c.change(&f)
		got := Check(f)
		if got.Image != c.want || got.Reason != c.reason || got.NeedsProbe != c.probes {
			t.Errorf("%s: %+v, want %+v, %s, probe %t", name, got, c.want, c.reason, c.probes)
		}
		// Once the status has a final verdict, the probe pod goes and the verdict stays.
		if final := f.Probe.Done; final {
			f.Recorded, f.Probe = got.Image, Finding{}
			if again := Check(f); again.Image != got.Image || again.Reason != got.Reason || again.NeedsProbe {
				t.Errorf("%s: then %+v", name, again)
			}
		}
	}
}

func TestRead(t *testing.T) {
	t.Parallel()
	ended := func(message string) corev1.ContainerState {
		return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: message}}
	}
	waiting := func(reason string) corev1.ContainerState {
		return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
	}
	for name, c := range map[string]struct {
		state corev1.ContainerState
		node  string
		age   time.Duration
		want  Finding
	}{
		"a version":       {ended(v2022), "n", 0, Finding{Done: true, Version: v2022}},
		"no server":       {ended(config.NoServer), "n", 0, Finding{Done: true, NoServer: true}},
		"something else":  {ended("16.0.1.2 and more"), "n", 0, Finding{Done: true, Unchecked: "its version cannot be read"}},
		"a slow pull":     {waiting("PodInitializing"), "n", time.Hour, Finding{}},
		"a failing pull":  {waiting("ErrImagePull"), "n", time.Hour, Finding{PullFailure: "cannot be pulled"}},
		"no node yet":     {corev1.ContainerState{}, "", time.Second, Finding{}},
		"no node in time": {corev1.ContainerState{}, "", schedulingPatience, Finding{Done: true, Unchecked: "no node has room for pod "}},
	} {
		born := time.Unix(1e9, 0)
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(born)}, Spec: corev1.PodSpec{NodeName: c.node}}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: v1alpha1.ContainerName, State: c.state}}
		got := Read(pod, born.Add(c.age))
		if c.want.PullFailure != "" && strings.Contains(got.PullFailure, c.want.PullFailure) {
			got.PullFailure = c.want.PullFailure
		}
		if got != c.want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
