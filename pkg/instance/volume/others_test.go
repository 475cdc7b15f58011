//go:build linux

package volume

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
)

// newPair returns the options of a pod with an empty data volume and an empty log volume.
func newPair(t *testing.T) config.Options {
	t.Helper()

	o := config.Options{
		DataDir:    t.TempDir(),
		VolumesDir: t.TempDir(),
		Volumes:    []v1alpha1.VolumeKind{v1alpha1.VolumeLog},
	}
	for _, dir := range []string{o.StateDir(), filepath.Join(o.VolumeDir(v1alpha1.VolumeLog), "lost+found")} {
		if err := os.MkdirAll(dir, 0o770); err != nil {
			t.Fatal(err)
		}
	}

	return o
}

func TestCheckOthers_StartsADataVolumeOnlyWithItsOwnLogVolume(t *testing.T) {
	t.Parallel()
	group := config.Config{Namespace: "prod", Name: "demo", Replicas: make([]config.Replica, 3)}

	started := func(withLogs bool) config.Options {
		o := newPair(t)
		if err := CheckExtraVolumes(o, group, "demo-1"); err != nil {
			t.Fatal(err)
		}

		if withLogs {
			if err := os.WriteFile(
				filepath.Join(o.VolumeDir(v1alpha1.VolumeLog), "app_log.ldf"), nil, 0o600,
			); err != nil {
				t.Fatal(err)
			}
		}

		return o
	}
	mix := func(data, logs config.Options) config.Options {
		logs.DataDir = data.DataDir
		return logs
	}
	for name, c := range map[string]struct {
		o    config.Options
		want string
	}{
		"its own":   {o: started(true), want: ""},
		"never one": {o: config.Options{DataDir: newPair(t).DataDir}, want: ""},
		"none": {
			o:    config.Options{DataDir: started(true).DataDir},
			want: "apply it again with spec.storage.volumes.log",
		},
		"a new one": {o: mix(started(true), newPair(t)), want: "PVC log-demo-1 is a new volume"},
		"swapped": {
			o:    mix(started(true), started(true)),
			want: "kubectl mssql reinit demo demo-1",
		},
		"new data with another's logs": {
			o:    mix(newPair(t), started(true)),
			want: "kubectl delete pvc/log-demo-1 pod/demo-1 -n prod",
		},
		"interrupted between both marks": {o: mix(newPair(t), started(false)), want: ""},
		"not mounted": {
			o: mix(newPair(t), config.Options{
				VolumesDir: t.TempDir(),
				Volumes:    []v1alpha1.VolumeKind{v1alpha1.VolumeBackup},
			}),
			want: "cannot write to its backup volume",
		},
	} {
		for range 2 { // a refusal must change nothing, and a new pair must be recognized
			err := CheckExtraVolumes(c.o, group, "demo-1")

			switch {
			case c.want == "":
				if err != nil {
					t.Errorf("%s: got %v, want no error", name, err)
				}
			case exit.CodeOf(err) != exit.Volume:
				t.Errorf("%s: got %v, want the exit code for a volume", name, err)
			case !strings.Contains(err.Error(), c.want):
				t.Errorf("%s: got %v, want %q", name, err, c.want)
			}
		}
	}
}
