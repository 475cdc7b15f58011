//go:build linux

package instance

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
)

func TestWithoutItsSecretSAKeepsItsPasswordAndTheServerComesUp(t *testing.T) {
	t.Parallel()
	for name, ownLogin := range map[string]bool{"the manager has its own login": true, "a volume of release 0.1.0 has none": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := firstStart()
			m := newLoginBench(t, s)
			mustCheck(t, m)
			if !ownLogin {
				delete(s.passwords, managerLogin)
				remove(t, filepath.Join(m.o.DataDir, volume.LoginFileName))
			}
			m = nextRun(t, s, m)
			remove(t, m.o.SAPasswordFile)
			mustCheck(t, m)
			if s.passwords[saLogin] != "Sa-1-password" {
				t.Errorf("sa has the password %q", s.passwords[saLogin])
			}
		})
	}
}

func TestWithoutItsSecretAServerStartsOnAnEmptyVolume(t *testing.T) {
	t.Parallel()
	s := firstStart()
	m := newLoginBench(t, s)
	remove(t, m.o.SAPasswordFile)
	if err := os.MkdirAll(m.o.StateDir(), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := volume.MarkFirstStart(m.o); err != nil {
		t.Fatal(err)
	}
	password, err := m.firstSAPassword()
	if err != nil || checkPolicy(password) != nil {
		t.Fatalf("no password for the first start: %v", err)
	}
	s.passwords[saLogin] = password
	mustCheck(t, m)
	if s.passwords[managerLogin] == "" || s.passwords[operatorLogin] != "Op-1-password" {
		t.Fatal("the logins were not created")
	}
	write(t, m.o.SAPasswordFile, "Sa-2-password")
	mustCheck(t, m)
	if s.passwords[saLogin] != "Sa-2-password" {
		t.Error("sa did not get the password of the Secret that came back")
	}
}
