package instance

import (
	"io"
	"path/filepath"
	"strings"
	"testing"
)

func TestInstall_FailsIfANameDoesNotResolve(t *testing.T) {
	cmd := newInstallCommand()
	cmd.SetOut(io.Discard)
	cmd.SetErr(io.Discard)
	// The resolver rejects this name without asking a name server.
	cmd.SetArgs([]string{filepath.Join(t.TempDir(), "manager"), "--resolve", "no..name"})

	if err := cmd.ExecuteContext(t.Context()); err == nil || !strings.Contains(err.Error(), "spec.dnsConfig") {
		t.Errorf("got %v", err)
	}

	if err := checkNameServers(t.Context(), "127.0.0.1"); err != nil {
		t.Error(err)
	}
}
