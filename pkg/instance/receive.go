//go:build linux

package instance

import (
	"context"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/upload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore/uploads"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/sqlservr"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
)

// Receive serves one session of an upload, as a process of its own in SQL Server's container (B5).
func Receive(ctx context.Context, o config.Options, streams genericiooptions.IOStreams) error {
	cfg, err := config.Load(o.ConfigFile)
	if err != nil {
		return err
	}

	sqlservr.DemoteSelf()
	syscall.Umask(0o002)
	signal.Ignore(syscall.SIGPIPE) // after a broken connection, what has arrived must still be recorded

	if pipe, ok := streams.In.(*os.File); ok {
		_, _ = unix.FcntlInt(pipe.Fd(), unix.F_SETPIPE_SZ, upload.PieceBytes) // only saves switches between processes
	}

	//nolint:forbidigo // the clock of this process
	r := uploads.Receiver{Disk: spool.OnDataVolume(o), Volume: v1alpha1.VolumeData, Now: time.Now}
	// The directory exists only if the pod mounts the volume.
	if _, err := os.Stat(o.VolumeDir(v1alpha1.VolumeBackup)); err == nil {
		split := spool.NewSplit(o)
		wanted := slices.Contains(cfg.Volumes, v1alpha1.VolumeBackup)
		split.SetLeaving(!wanted)

		r.Disk = split
		if wanted {
			r.Volume = v1alpha1.VolumeBackup
		}
	}

	return r.Serve(ctx, streams.In, streams.Out)
}
