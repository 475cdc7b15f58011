//go:build linux

package instance

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
)

// detachedVolumeLoop tells the supervisor when the volume of a moving instance is gone. Its server cannot commit any more, but
// it would continue to serve stale reads and to run jobs.
func (m *manager) detachedVolumeLoop(ctx context.Context) {
	for pause := time.Duration(0); local.Sleep(ctx, pause); {
		pause = time.Minute

		if !m.CurrentConfig().Moves {
			continue
		}

		pause = 5 * time.Second

		if err := volume.Detached(m.Options); err != nil {
			m.volumeGone <- exit.Errorf(exit.Volume,
				"sqlservr was killed: the data volume cannot be written, and may be detached from this node: %v", err)

			return
		}
	}
}
