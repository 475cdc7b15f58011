package create

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

func valid() *options {
	return &options{settings: groupOptions{
		serverOptions: serverOptions{
			Name:       "demo",
			Namespace:  "prod",
			AcceptEULA: true,
			Edition:    "Developer",
			Storage:    "10Gi",
			Memory:     "2Gi",
			CPU:        "250m",
		},
		Replicas: 3,
		Profile:  "Balanced",
		Required: "Preferred",
		Readable: true,
	}}
}

func TestValidate_RefusesWhatCannotWork(t *testing.T) {
	t.Parallel()

	for name, tc := range map[string]struct {
		change func(*options)
		want   string
	}{
		"a name of 51 characters": {
			change: func(o *options) { o.settings.Name = strings.Repeat("a", 51) },
			want:   "at most 50 characters",
		},
		"a name with a capital":  {change: func(o *options) { o.settings.Name = "Demo" }, want: "not a valid name"},
		"no license":             {change: func(o *options) { o.settings.AcceptEULA = false }, want: "license terms"},
		"mega in place of milli": {change: func(o *options) { o.settings.CPU = "500M" }, want: "500000000 cores"},
		"too little memory":      {change: func(o *options) { o.settings.Memory = "1Gi" }, want: "2000 MB"},
		"a size that is no quantity": {
			change: func(o *options) { o.settings.Storage = "ten" },
			want:   "must be a quantity",
		},
		"a CPU limit that is none": {
			change: func(o *options) { o.settings.CPULimit = "two" },
			want:   "--cpu-limit \"two\" is not a quantity",
		},
		"a CPU limit in mega": {
			change: func(o *options) { o.settings.CPULimit = "500M" },
			want:   "--cpu-limit 500M means 500000000 cores",
		},
		"a CPU limit below the request": {
			change: func(o *options) {
				o.settings.CPU = "2"
				o.settings.CPULimit = "1"
			},
			want: "--cpu-limit 1 is less than --cpu 2",
		},
		"no replica":                 {change: func(o *options) { o.settings.Replicas = 0 }, want: "1 to 9"},
		"ten replicas":               {change: func(o *options) { o.settings.Replicas = 10 }, want: "1 to 9"},
		"six synchronous replicas":   {change: func(o *options) { o.settings.Replicas = 6 }, want: "five synchronous"},
		"only asynchronous replicas": {change: func(o *options) { o.settings.Async = 3 }, want: "no synchronous"},
		"a witness beside three":     {change: func(o *options) { o.settings.Witness = true }, want: "47108"},
		"a witness beside one": {
			change: func(o *options) { o.settings.Replicas, o.settings.Witness = 1, true },
			want:   "needs a secondary with data",
		},
		"an unknown profile": {
			change: func(o *options) { o.settings.Profile = "Quick" },
			want:   "unknown profile",
		},
		"yaml without a dry run": {change: func(o *options) { o.output = "yaml" }, want: "--dry-run"},
		"an unknown dry run":     {change: func(o *options) { o.dryRun = "yes" }, want: "--dry-run must be"},
		"an unknown image pull policy": {
			change: func(o *options) { o.settings.PullPolicy = "Sometimes" },
			want:   "pull policy",
		},
		"json, which is not supported": {change: func(o *options) { o.output = "json" }, want: "unknown output"},
		"an unknown kind of durability": {
			change: func(o *options) { o.settings.Required = "Best" },
			want:   "durability",
		},
		"a negative number of async": {change: func(o *options) { o.settings.Async = -1 }, want: "no synchronous"},
		"nine replicas and a witness": {
			change: func(o *options) {
				o.settings.Replicas = 9
				o.settings.Async = 7
				o.settings.Witness = true
			},
			want: "tenth",
		},
	} {
		o := valid()
		tc.change(o)

		err := o.validateFlags()
		if err == nil || !strings.Contains(err.Error()+hint(err), tc.want) {
			t.Errorf("%s: got %v, want a refusal with %q", name, err, tc.want)
		}

		if err != nil && exit.Of(err) != exit.Usage {
			t.Errorf("%s: exit code %d", name, exit.Of(err))
		}
	}

	if err := valid().validateFlags(); err != nil {
		t.Errorf("the defaults are refused: %v", err)
	}
}

func hint(err error) string {
	if e, ok := err.(*exit.Error); ok { //nolint:errorlint // the test wants the outermost
		return " " + e.Hint
	}

	return ""
}

func TestManifest_IsWhatWillBeApplied(t *testing.T) {
	t.Parallel()
	o := valid()
	o.settings.Replicas = 3
	o.settings.Async = 1
	o.settings.Witness = true
	o.settings.Databases = []string{"orders", `odd "name]: #`}
	o.settings.SASecret = "mine/PASSWORD"
	o.settings.PullSecrets = []string{"mirror", "other"}

	text, g, err := o.settings.groupManifest()
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}

	if g.Name != "demo" || g.Namespace != "prod" || g.Spec.AcceptEula != "Y" {
		t.Errorf("name, namespace or licence are wrong:\n%s", text)
	}

	var modes []string
	for _, r := range g.Spec.Replicas {
		modes = append(modes, string(r.AvailabilityMode))
	}

	if got := strings.Join(modes, " "); got != "SynchronousCommit SynchronousCommit AsynchronousCommit "+
		"ConfigurationOnly" {
		t.Errorf("modes: %s", got)
	}

	if g.Spec.Databases[1].Name != o.settings.Databases[1] {
		t.Errorf("the database name did not survive: %q", g.Spec.Databases[1].Name)
	}

	_, i, err := o.settings.instanceManifest()
	if err != nil {
		t.Fatal(err)
	}

	want := []corev1.LocalObjectReference{{Name: "mirror"}, {Name: "other"}}
	if !slices.Equal(g.Spec.ImagePullSecrets, want) || !slices.Equal(i.Spec.ImagePullSecrets, want) {
		t.Errorf("pull secrets of the group %v, of an instance %v", g.Spec.ImagePullSecrets, i.Spec.ImagePullSecrets)
	}

	if name, key := g.Spec.SAPasswordSecret("demo"); name != "mine" || key != "PASSWORD" {
		t.Errorf("sa password from %s/%s", name, key)
	}
}

func FuzzManifest_NoValueBreaksOut(f *testing.F) {
	f.Add("orders", "image:1")
	f.Add("a\nb: c", "x # y")
	f.Fuzz(func(t *testing.T, database, image string) {
		if database == "" || image == "" {
			t.Skip()
		}

		o := valid()
		o.settings.Databases = []string{database}
		o.settings.Image = image

		text, g, err := o.settings.groupManifest()
		if err != nil {
			return // a text that YAML cannot carry is refused, not misread
		}

		if len(g.Spec.Databases) != 1 || len(g.Spec.Replicas) != 3 || g.Spec.ClusterType != "" {
			t.Errorf("a value changed the shape of the manifest:\n%s", text)
		}
	})
}

func TestReplicaList_FirstIsThePrimary(t *testing.T) {
	t.Parallel()

	o := groupOptions{Replicas: 2, Async: 1}
	if got := o.ReplicaList()[0].Mode; got != string(v1alpha1.SynchronousCommit) {
		t.Errorf("the first replica is %s", got)
	}
}

func TestValidate_ReportsTheSameErrorFirstEveryTime(t *testing.T) {
	t.Parallel()

	for range 100 {
		o := valid()
		o.settings.Memory = "much"
		o.settings.CPU = "many"

		if err := o.validateServerFlags(); err == nil || !strings.HasPrefix(err.Error(), "--memory") {
			t.Fatalf("got %v, want the error of --memory", err)
		}
	}
}
