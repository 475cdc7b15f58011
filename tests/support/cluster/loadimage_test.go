package cluster

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestImportCommand_IsLocalWhereCtrHasTheFlag(t *testing.T) {
	for help, want := range map[string]bool{"--no-unpack": false, "--no-unpack --local": true} {
		dir := t.TempDir()
		t.Setenv("PATH", dir)

		if err := os.WriteFile(filepath.Join(dir, "ctr"), []byte("#!/bin/sh\necho "+help), 0o700); err != nil {
			t.Fatal(err)
		}

		argv, err := importCommand(t.Context(), "native")
		if err != nil || slices.Contains(argv, "--local") != want {
			t.Errorf("with the flags %s: got %q, %v", help, argv, err)
		}
	}
}
