//go:build linux

package local

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
)

func TestWithoutItsSecretSAKeepsItsPasswordAndTheServerComesUp(t *testing.T) {
	t.Parallel()

	for name, ownLogin := range map[string]bool{
		"the manager has its own login":      true,
		"a volume of release 0.1.0 has none": false,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := firstStart()
			m := newLoginBench(t, s)
			mustCheck(t, m)

			if !ownLogin {
				delete(s.passwords, ManagerLogin)
				remove(t, filepath.Join(m.Options.DataDir, volume.LoginFileName))
			}

			m = nextRun(t, s, m)
			remove(t, m.Options.SAPasswordFile)
			mustCheck(t, m)

			if s.passwords[SALogin] != "Sa-1-password" {
				t.Errorf("sa has the password %q", s.passwords[SALogin])
			}
		})
	}
}

func TestWithoutItsSecretAServerStartsOnAnEmptyVolume(t *testing.T) {
	t.Parallel()
	s := firstStart()
	m := newLoginBench(t, s)
	remove(t, m.Options.SAPasswordFile)

	if err := os.MkdirAll(m.Options.StateDir(), 0o700); err != nil {
		t.Fatal(err)
	}

	if err := volume.MarkFirstStart(m.Options); err != nil {
		t.Fatal(err)
	}

	password, err := m.FirstSAPassword()
	if err != nil || CheckPasswordPolicy(password) != nil {
		t.Fatalf("no password for the first start: %v", err)
	}

	s.passwords[SALogin] = password
	mustCheck(t, m)

	if s.passwords[ManagerLogin] == "" || s.passwords[OperatorLogin] != "Op-1-password" {
		t.Fatal("the logins were not created")
	}

	write(t, m.Options.SAPasswordFile, "Sa-2-password")
	mustCheck(t, m)

	if s.passwords[SALogin] != "Sa-2-password" {
		t.Error("sa did not get the password of the Secret that came back")
	}
}
