package install

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// limited is an installation for one namespace, from a private registry.
func limited(image string) manifests.Options {
	o := manifests.Default()
	o.Image = image
	o.ImagePullSecrets = []string{"mirror"}
	o.WatchNamespaces = []string{"default"}

	return o
}

// clusterWith has an installation, without the objects of some kinds.
func clusterWith(t *testing.T, o manifests.Options, without ...string) *clitest.API {
	t.Helper()

	a := cluster(t)
	objects, err := manifests.Render(o)
	if err != nil {
		t.Fatal(err)
	}

	for _, u := range objects {
		if !slices.Contains(without, u.GetKind()) {
			a.Add(t, u)
		}
	}

	return a
}

func spoilSettings(a *clitest.API) *clitest.API {
	a.Change("configmaps", manifests.DefaultNamespace, manifests.SettingsName, func(u *unstructured.Unstructured) {
		u.Object["data"] = map[string]any{"settings.yaml": "{"}
	})

	return a
}

func TestInstall_OverAnInstallation(t *testing.T) {
	t.Parallel()
	v := version.Get().Version
	mirror := limited("mirror/op:" + v)
	pinned := limited("mirror/op:0.1.0@sha256:00")
	monitored := mirror
	older := manifests.Default()
	monitored.Monitoring = true

	older.Image = manifests.Repository + ":0.1.0"
	kept := "--image=" + mirror.Image + " --image-pull-secret=mirror --watch-namespaces=default"
	for name, c := range map[string]struct {
		cluster *clitest.API
		args    string
		want    manifests.Options
		says    string
	}{
		"another option": {cluster: clusterWith(t, mirror), args: "--monitoring", want: monitored, says: kept},
		"an older mirror": {
			cluster: clusterWith(t, limited("mirror/op:0.1.0")),
			args:    "",
			want:    mirror,
			says:    kept,
		},
		"an older default image": {
			cluster: clusterWith(t, older),
			args:    "",
			want:    manifests.Default(),
			says:    "operator installed",
		},
		"one older build": {cluster: clusterWith(t, pinned), args: "", want: pinned, says: "is not upgraded"},
		"another registry": {
			cluster: clusterWith(t, pinned),
			args:    "--registry=r",
			want:    limited("r/kubectl-mssql:" + v),
			says:    ": --image-pull-secret=mirror",
		},
		"no settings": {
			cluster: clusterWith(t, mirror, "ConfigMap"),
			args:    "",
			want:    mirror,
			says:    "stored options are unknown",
		},
		"unreadable settings": {
			cluster: spoilSettings(clusterWith(t, mirror)),
			args:    "",
			want:    mirror,
			says:    "stored options are unknown",
		},
		"no Deployment": {cluster: clusterWith(t, mirror, "Deployment"), args: "", want: mirror, says: kept},
		"a dry run": {
			cluster: clusterWith(t, monitored),
			args:    "--dry-run=server",
			want:    monitored,
			says:    kept,
		},
		"wider on purpose": {
			cluster: clusterWith(t, mirror),
			args:    "--watch-namespaces= --image-pull-secret= --image=" + manifests.Default().Image,
			want:    manifests.Default(),
			says:    "operator installed",
		},
		"narrower": {
			cluster: clusterWith(t, older),
			args:    kept,
			want:    mirror,
			says:    "kubectl mssql upgrade",
		},
	} {
		r := call(t, c.cluster, strings.Fields(c.args)...)
		if r.err != nil || !strings.Contains(r.errOut, c.says) {
			t.Errorf("%s: %v, want %q in\n%s", name, r.err, c.says, r.errOut)
		}

		data, _, _ := unstructured.NestedStringMap(
			c.cluster.Get("configmaps", manifests.DefaultNamespace, manifests.SettingsName).Object, "data",
		)
		got, err := manifests.ReadSettings(&corev1.ConfigMap{Data: data})
		if diff := cmp.Diff(c.want, got.Options); err != nil || diff != "" {
			t.Errorf("%s: %v (-want +got):\n%s", name, err, diff)
		}

		if wider := strings.Contains(r.out,
			"clusterrole/"+manifests.Name+" created"); wider != (name == "wider on purpose") {
			t.Errorf("%s: the rights for all namespaces:\n%s", name, r.out)
		}
	}
}

func TestInstall_ListsEachOptionThatItDrops(t *testing.T) {
	t.Parallel()
	o := limited("mirror/op:dev")
	o.ImagePullPolicy = corev1.PullNever
	o.Replicas = 3
	o.LogLevel = "debug"
	o.NetworkPolicy = true
	o.Monitoring = true
	o.NodeSelector = map[string]string{"b": "2", "a": "1"}

	o.Tolerations = []corev1.Toleration{{Key: "k", Value: "v", Effect: corev1.TaintEffectNoSchedule}}
	o.Patches = []string{
		"{apiVersion: v1, kind: ServiceAccount, metadata: {name: " + manifests.Name + ", labels: {a: b}}}",
	}
	o.Built = manifests.BuiltImage{Name: o.Image, Architectures: []string{"amd64"}}

	for field, value := range reflect.ValueOf(o).Fields() {
		if value.IsZero() {
			t.Errorf("the test lacks the option %s", field.Name)
		}
	}

	const dropped = "--image-pull-policy=Never --replicas=3 --log-level=debug --node-selector=a=1,b=2 " +
		"--tolerations=k=v:NoSchedule --network-policy=true --monitoring=true"
	if r := call(t, clusterWith(t, o), "--quiet", "--wait=false"); r.err != nil ||
		!strings.Contains(r.errOut, ": "+dropped+" --patch=FILE") {
		t.Errorf("%v\n%s", r.err, r.errOut)
	}

	if r := call(t, clusterWith(t, o), strings.Fields(dropped)...); r.err != nil ||
		!strings.Contains(r.errOut, ": --patch=FILE") {
		t.Errorf("with the flags that it has listed: %v\n%s", r.err, r.errOut)
	}
}

func TestInstall_KeepsTheArchitecturesOnlyWithTheirImage(t *testing.T) {
	t.Parallel()

	earlier := limited("mirror/op:dev")
	earlier.Built = manifests.BuiltImage{Name: earlier.Image, Architectures: []string{"amd64"}}

	for image, wantsAffinity := range map[string]bool{earlier.Image: true, "mirror/op:other": false} {
		record := filepath.Join(t.TempDir(), "applied.yaml")
		r := call(t, clusterWith(t, earlier), "--wait=false", "--image", image, "--record", record)

		applied, err := os.ReadFile(record)
		if r.err != nil || err != nil {
			t.Fatal(r.err, err)
		}

		if hasAffinity := strings.Contains(
			string(applied),
			"- key: "+corev1.LabelArchStable,
		); hasAffinity != wantsAffinity {
			t.Errorf("%s: the operator is bound to an architecture: %t", image, hasAffinity)
		}
	}
}

func TestInstall_RefusesWhatItCannotKeep(t *testing.T) {
	t.Parallel()

	for says, a := range map[string]*clitest.API{
		"cannot downgrade":     clusterWith(t, limited("mirror/op:9.0.0@sha256:00")),
		"earlier installation": spoilSettings(clusterWith(t, limited("mirror/op:dev"), "Deployment")),
	} {
		if r := call(t, a); r.code != exit.Refused || !strings.Contains(r.err.Error(), says) || len(a.Writes()) > 0 {
			t.Errorf("%s: %v, %d writes", says, r.err, len(a.Writes()))
		}
	}
}
