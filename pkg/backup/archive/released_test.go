package archive

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

// Package tests/released/archives restores the named backups themselves.
func TestReleased_ANamedBackupKeepsItsKeys(t *testing.T) {
	t.Parallel()
	released.CheckSince(t, "0.4.0", "named backups", func(_ *testing.T, r *released.Release) {
		r.Keep("keys/named-backup.txt", released.Keys("named backup", Named{}))
	})
}
