//go:build linux

package local

import (
	"slices"
	"testing"
)

// A person has disabled sa, then deleted the group and created it again over its volumes: the Secret of the operator's
// login is another one, and the password on the volumes is the old one.
func TestOwnLogin_LetsTheOperatorInWhenTheGroupWasCreatedAgainWhileSAIsDisabled(t *testing.T) {
	t.Parallel()
	s := firstStart()
	m := newLoginBench(t, s)
	mustCheck(t, m)
	s.disabled[SALogin] = true
	m = nextRun(t, s, m)
	m.Config.UID = "uid-2"
	write(t, m.Options.OperatorPasswordFile, "Op-2-password")
	mustCheck(t, m)

	if got := s.passwords[OperatorLogin]; got != "Op-2-password" {
		t.Errorf("the operator's password is %q on the server", got)
	}

	if !s.disabled[SALogin] || slices.Contains(s.sent, "ALTER LOGIN [sa] ENABLE") {
		t.Error("sa was enabled")
	}
}

// The namespace was deleted with its Secrets, and a new resource has taken the volume back.
func TestOwnLogin_GivesBothLoginsThePasswordsOfNewSecrets(t *testing.T) {
	t.Parallel()
	s := firstStart()
	m := newLoginBench(t, s)
	mustCheck(t, m)
	m = nextRun(t, s, m)
	m.Config.UID = "uid-2"
	write(t, m.Options.OperatorPasswordFile, "Op-2-password")
	write(t, m.Options.SAPasswordFile, "Sa-2-password")
	mustCheck(t, m)

	if s.passwords[OperatorLogin] != "Op-2-password" || s.passwords[SALogin] != "Sa-2-password" {
		t.Errorf("the server has the passwords %v", s.passwords)
	}
}
