//go:build linux

package volume

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

func TestMachineKey_IsInstalledOnceAndNeverReplaced(t *testing.T) {
	t.Parallel()

	o := config.Options{DataDir: t.TempDir(), MachineKeyDir: t.TempDir()}
	c := config.Config{Name: "shop"}
	if err := InstallMachineKey(o, c); err != nil {
		t.Fatalf("an ordinary group: %v", err)
	}

	c.Contained = true
	if InstallMachineKey(o, c) == nil {
		t.Fatal("the server starts without the Secret, and generates a key of its own")
	}

	for _, key := range []string{"first", "second"} {
		if err := os.WriteFile(filepath.Join(o.MachineKeyDir, "key"), []byte(key), 0o600); err != nil {
			t.Fatal(err)
		}

		err := InstallMachineKey(o, c)
		has, _ := os.ReadFile(filepath.Join(o.DataDir, "secrets", "machine-key"))
		if told := DescribeMachineKeyMismatch(o, c, "shop-0"); err != nil ||
			string(has) != "first" ||
			(told == "") != (key == "first") {
			t.Errorf("with the %s key: %v, the volume has %s: %s", key, err, has, told)
		}
	}

	o.MachineKeyDir = t.TempDir()
	if InstallMachineKey(o, c) != nil || DescribeMachineKeyMismatch(o, c, "shop-0") != "" {
		t.Error("a volume that has the key needs the Secret")
	}
}
