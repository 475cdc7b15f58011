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

// CheckOthers returns an error unless SQL Server can write to all mounted volumes, and the data volume has its own log
// volume or never had one. It marks a new pair. Without its transaction logs a database does not open, and a secondary
// lacks commits that it has acknowledged.
func CheckOthers(o config.Options, c config.Config, replica string) error {
	for _, kind := range o.Volumes {
		if err := checkWritable(o.VolumeDir(kind)); err != nil {
			return exit.Errorf(exit.Volume, "SQL Server cannot write to its %s volume (PVC %s): %w",
				kind, kind.ClaimName(replica), err)
		}
	}

	if err := checkLogVolumePair(o, c, replica); err != nil {
		return &exit.Error{Code: exit.Volume, Err: err}
	}

	return nil
}

// checkWritable accepts a full volume, because the server must start so that space can be freed.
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

func checkLogVolumePair(o config.Options, c config.Config, replica string) error {
	data := v1alpha1.VolumeKind(v1alpha1.VolumeData).ClaimName(replica)

	logs := v1alpha1.VolumeLog.ClaimName(replica)
	own, _, err := readMarks(o.StateDir())
	switch {
	case err != nil:
		return err
	case !o.Mounts(v1alpha1.VolumeLog) && len(own) > 0:
		return fmt.Errorf("the transaction logs of %s are on a log volume that this pod does not have, "+
			"so SQL Server was not started. "+
			"Delete the resource, which keeps its PVCs, and apply it again with spec.storage.volumes.log", data)
	case !o.Mounts(v1alpha1.VolumeLog):
		return nil
	}

	marks, hasFiles, err := readMarks(o.VolumeDir(v1alpha1.VolumeLog))
	switch {
	case err != nil:
		return err
	case len(own) > 0 && slices.Equal(own, marks):
		return nil
	case len(own) > 0:
		what := "belongs to another data volume"
		if len(marks) == 0 {
			what = "is a new volume"
		}

		return fmt.Errorf("PVC %s %s and lacks the transaction logs of %s, so SQL Server was not started. "+
			"Bring back the original log volume, or %s",
			logs, what, data, remedyForLostLogs(c, replica))
	case len(marks) > 0 && hasFiles:
		return fmt.Errorf("PVC %s has the transaction logs of another data volume than %s, "+
			"so SQL Server was not started. "+
			"Bring back that data volume or, if you do not need these logs: %s",
			logs, data, advice.DeletePVCAndPod(c.Namespace, logs, replica))
	}

	return markPair(o, marks)
}

// remedyForLostLogs is the way on for a server whose transaction logs are lost.
func remedyForLostLogs(c config.Config, replica string) string {
	if len(c.Replicas) > 1 {
		return "rebuild this replica: " + advice.For(c.Namespace, c.Name).Reinit(replica)
	}

	return "restore the backups into a new resource with spec.restoreFrom"
}

// readMarks returns the marks in a directory, and whether it holds anything of SQL Server.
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

// markPair gives both volumes a new mark. stale are the marks of a log volume without files. The data volume is marked
// last, so that the next run begins again if this one is interrupted.
func markPair(o config.Options, stale []string) error {
	logs := o.VolumeDir(v1alpha1.VolumeLog)
	var err error
	for _, name := range stale {
		err = errors.Join(err, os.Remove(filepath.Join(logs, name)))
	}

	mark := pairPrefix + strings.ToLower(rand.Text())
	for _, dir := range []string{logs, o.StateDir()} {
		if err == nil {
			err = errors.Join(os.Mkdir(filepath.Join(dir, mark), 0o770), SyncDir(dir))
		}
	}

	if err != nil {
		return fmt.Errorf("mark the data volume and its log volume as a pair: %w", err)
	}

	return nil
}
