package backups

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

func TestReleased_ArchiveRecordsAreReadWhole(t *testing.T) {
	t.Parallel()
	released.CheckSince(t, "0.3.0", "archive records", func(_ *testing.T, r *released.Release) {
		r.Keep("keys/archive-record.txt", released.Keys("annotation archive", record{}))

		for _, text := range r.Lines("objects/archives.txt") {
			claim := &corev1.PersistentVolumeClaim{}
			claim.Annotations = map[string]string{"kubectl-mssql.io/archive": text}

			read, ok := recordOf(claim)
			if !ok {
				r.Broken("annotation archive", "it counts as absent, so an upgrade starts a new archive")
			}

			r.KeepRead("annotation archive", []byte(text), read, nil)
		}
	})
}
