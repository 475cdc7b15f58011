package config_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

func TestReloader_ParsesEachTextOnce(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "instance.json")
	r := &config.Reloader{}

	load := func(text string) (config.Config, error) {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}

		return r.Load(path)
	}
	for _, replicas := range []int{2, 3} {
		g := &v1alpha1.SQLServerAvailabilityGroup{}
		g.Namespace = "prod"
		g.Name = "ag1"
		g.UID = "uid-1"
		g.Spec.AcceptEula = "Y"
		g.Spec.Edition = "Developer"
		g.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, replicas)

		text, err := config.ForGroup(g, 0).Encode()
		if err != nil {
			t.Fatal(err)
		}

		first, err := load(text)
		if err != nil || len(first.Replicas) != replicas {
			t.Fatalf("got %d replicas and %v, want %d", len(first.Replicas), err, replicas)
		}

		if second, err := load(text); err != nil || &second.Replicas[0] != &first.Replicas[0] {
			t.Errorf("the same text was parsed again: %v", err)
		}

		if _, err := load("{"); err == nil {
			t.Error("a broken file was accepted")
		}
	}
}
