//go:build linux

package volume

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// pairPrefix begins the name of the mark that a data volume and its log volume have in common. The mark
// is an empty directory, because the owner of a database can overwrite any file with BACKUP, but cannot
// create or remove a directory.
const pairPrefix = ".log-volume-"

// CheckExtraVolumes checks the volumes besides the data volume, before SQL Server starts. All must be writable. A data
// volume that once had a log volume must still have the same one, because its databases do not open without their logs,
// and a secondary would lack commits that it has acknowledged. A new log volume is marked as belonging to the data
// volume.
func CheckExtraVolumes(options config.Options, cfg config.Config, replica string) error {
	for _, kind := range options.Volumes {
		if err := checkWritable(options.VolumeDir(kind)); err != nil {
			return exit.Errorf(exit.Volume, "SQL Server cannot write to its %s volume (PVC %s): %w",
				kind, kind.ClaimName(replica), err)
		}
	}

	if err := checkLogVolumePair(options, cfg, replica); err != nil {
		return &exit.Error{Code: exit.Volume, Err: err}
	}

	return nil
}

// checkWritable returns an error if no file can be created in dir. It accepts a full volume, because the server must
// start so that space can be freed.
func checkWritable(dir string) error {
	probe, err := os.CreateTemp(dir, ".probe-*")
	if isVolumeFull(err) {
		return nil
	}

	if err == nil {
		err = errors.Join(probe.Close(), os.Remove(probe.Name()))
	}

	return ExplainAccess(dir, err)
}

// checkLogVolumePair returns an error if the data volume and the log volume do not belong together. The two volumes of
// a pair have the same mark, which is an empty directory with a random name. If the data volume never had a log volume
// and the new one is unused, it marks both.
func checkLogVolumePair(options config.Options, cfg config.Config, replica string) error {
	dataPVC := v1alpha1.VolumeKind(v1alpha1.VolumeData).ClaimName(replica)
	logPVC := v1alpha1.VolumeLog.ClaimName(replica)

	dataMarks, _, err := readMarks(options.StateDir())
	if err != nil {
		return err
	}

	hadLogVolume := len(dataMarks) > 0
	if !options.Mounts(v1alpha1.VolumeLog) {
		if hadLogVolume {
			return fmt.Errorf("the transaction logs of %s are on a log volume that this pod does not have, "+
				"so SQL Server was not started. "+
				"Delete the resource, which keeps its PVCs, and apply it again with spec.storage.volumes.log", dataPVC)
		}

		return nil
	}

	logMarks, hasLogFiles, err := readMarks(options.VolumeDir(v1alpha1.VolumeLog))
	switch {
	case err != nil:
		return err
	case hadLogVolume && slices.Equal(dataMarks, logMarks):
		return nil
	case hadLogVolume:
		mismatch := "belongs to another data volume"
		if len(logMarks) == 0 {
			mismatch = "is a new volume"
		}

		return fmt.Errorf("PVC %s %s and lacks the transaction logs of %s, so SQL Server was not started. "+
			"Bring back the original log volume, or %s",
			logPVC, mismatch, dataPVC, remedyForLostLogs(cfg, replica))
	case len(logMarks) > 0 && hasLogFiles:
		return fmt.Errorf("PVC %s has the transaction logs of another data volume than %s, "+
			"so SQL Server was not started. "+
			"Bring back that data volume or, if you do not need these logs: %s",
			logPVC, dataPVC, advice.DeletePVCAndPod(cfg.Namespace, logPVC, replica))
	}

	return markPair(options, logMarks)
}

// remedyForLostLogs returns what a user can do about a server whose transaction logs are lost.
func remedyForLostLogs(cfg config.Config, replica string) string {
	if len(cfg.Replicas) > 1 {
		return "rebuild this replica: " + advice.For(cfg.Namespace, cfg.Name).Reinit(replica)
	}

	return "restore the backups into a new resource with spec.restoreFrom"
}

// readMarks returns the marks in a directory, which pair a data volume with its log volume. A mark is a subdirectory
// with a special prefix. It also reports whether the directory holds any file of SQL Server.
func readMarks(dir string) (marks []string, hasFiles bool, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, false, fmt.Errorf("read %s: %w", dir, ExplainAccess(dir, err))
	}

	for _, e := range entries {
		switch name := e.Name(); {
		case e.IsDir() && strings.HasPrefix(name, pairPrefix):
			marks = append(marks, name)
		case name != "lost+found" && !strings.HasPrefix(name, "."):
			hasFiles = true
		}
	}

	return marks, hasFiles, nil
}

// markPair records that the data volume and the log volume belong together, by creating a directory with the same
// random name on both. It first removes the old marks of the log volume. The data volume is marked last, so that the
// next run begins again if this one is interrupted.
func markPair(options config.Options, oldLogMarks []string) error {
	logDir := options.VolumeDir(v1alpha1.VolumeLog)
	var err error
	for _, name := range oldLogMarks {
		err = errors.Join(err, os.Remove(filepath.Join(logDir, name)))
	}

	mark := pairPrefix + strings.ToLower(rand.Text())
	for _, dir := range []string{logDir, options.StateDir()} {
		if err == nil {
			err = errors.Join(os.Mkdir(filepath.Join(dir, mark), 0o770), SyncDir(dir))
		}
	}

	if err != nil {
		return fmt.Errorf("mark the data volume and its log volume as a pair: %w", err)
	}

	return nil
}
