//go:build linux

package serverrestore

import (
	"context"
	"encoding/hex"
	"slices"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/serverobjects"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// heldCertificates returns the thumbprints of the certificates that a user has created on the new server.
func (r *Recoverer) heldCertificates(ctx context.Context) ([]string, error) {
	var thumbprints []string

	_, err := r.withSetWriter(ctx, func(w *serverobjects.SetWriter) error {
		rows, err := mssql.Rows(w.Conn.Query(ctx, tsql.KeyedCertificates()))
		for _, row := range rows {
			thumbprints = append(thumbprints, hex.EncodeToString(row.Bytes(tsql.CertificateThumbprint)))
		}

		return err
	})

	return thumbprints, err
}

// wantedCertificates collects the certificates that the backups of a standby need. The source's newest set does not
// have one that was dropped there. It is safe for concurrent use.
type wantedCertificates struct {
	mu          sync.Mutex
	thumbprints []string
}

// add remembers the certificates that the backup sets of steps are encrypted with.
func (w *wantedCertificates) add(steps []chain.Step) {
	w.mu.Lock()
	defer w.mu.Unlock()

	for i := range steps {
		for _, thumbprint := range steps[i].Set.Certificates() {
			if !slices.Contains(w.thumbprints, thumbprint) {
				w.thumbprints = append(w.thumbprints, thumbprint)
			}
		}
	}
}

func (w *wantedCertificates) list() []string {
	w.mu.Lock()
	defer w.mu.Unlock()

	return slices.Clone(w.thumbprints)
}
