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

// Receive writes the files that the plugin uploads on standard input to the spool. It runs as a separate process in SQL
// Server's container, because transfers must run at low priority and outside process 1 (B5).
func Receive(ctx context.Context, options config.Options, streams genericiooptions.IOStreams) error {
	cfg, err := config.Load(options.ConfigFile)
	if err != nil {
		return err
	}

	sqlservr.LowerOwnPriority()
	syscall.Umask(0o002)           // The Unix group may write the new files.
	signal.Ignore(syscall.SIGPIPE) // after a broken connection, what has arrived must still be recorded

	if pipe, ok := streams.In.(*os.File); ok {
		// Enlarge the pipe, to save context switches. A failure does no harm.
		_, _ = unix.FcntlInt(pipe.Fd(), unix.F_SETPIPE_SZ, upload.PieceBytes)
	}

	//nolint:forbidigo // the clock of this process
	receiver := uploads.Receiver{Disk: spool.OnDataVolume(options), Volume: v1alpha1.VolumeData, Now: time.Now}
	// If the pod mounts a backup volume, the spool spans both volumes. New files go to the backup volume, unless the
	// user has removed it from the spec.
	if _, err := os.Stat(options.VolumeDir(v1alpha1.VolumeBackup)); err == nil {
		twoVolumeSpool := spool.NewSplit(options)
		isInSpec := slices.Contains(cfg.Volumes, v1alpha1.VolumeBackup)
		twoVolumeSpool.SetBackupVolumeRemoved(!isInSpec)

		receiver.Disk = twoVolumeSpool
		if isInSpec {
			receiver.Volume = v1alpha1.VolumeBackup
		}
	}

	return receiver.Serve(ctx, streams.In, streams.Out)
}
