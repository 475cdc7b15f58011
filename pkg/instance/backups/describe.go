//go:build linux

package backups

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/backups/backupheader"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// errUnfinished means that neither msdb nor the file proves that a backup has ended.
var errUnfinished = errors.New("the backup did not finish")

// completeManifest completes the manifest of an entry from msdb, or from the file if byHeader allows
// that, and makes it durable.
func (a *archiver) completeManifest(ctx context.Context, c mssql.Conn, e *entry, byHeader bool) error {
	found, err := queryRows(ctx, c, tsql.BackupRecord(e.set.ID))
	if len(found) == 0 && byHeader {
		found, err = a.readHeader(ctx, c, e.set)
	}

	if len(found) == 0 {
		return cmp.Or(err, errUnfinished)
	}

	set := e.set
	if err := fillManifest(&set, found[0]); err != nil {
		return err
	}

	e.bytes = backupheader.Number(found[0], "CompressedBackupSize")
	if e.bytes != set.RawBytes {
		set.Compression = readCompressionAlgorithm(ctx, c, set.ID, found[0])
	}

	e.set = set
	// If this fails, a later run finds the draft and completes it again.
	a.LogOnce("backups: manifests in the spool", a.saveManifest(set))

	return nil
}

// readHeader reads the header of a complete file. A file that SQL Server refuses gives errUnfinished.
func (a *archiver) readHeader(ctx context.Context, c mssql.Conn, set chain.Set) ([]mssql.Row, error) {
	results, err := c.Query(ctx, tsql.BackupHeader(a.site.Disk.Path(a.dataFile(set))))
	if err != nil && mssql.AsError(err).Kind == ag.ErrMsg {
		return nil, fmt.Errorf("%w: %w", errUnfinished, err)
	}

	return mssql.Rows(results, err)
}

// readCompressionAlgorithm names the compression of a backup. Before SQL Server 2025 all that restores
// anywhere is MS_XPRESS.
func readCompressionAlgorithm(ctx context.Context, c mssql.Conn, id string, row mssql.Row) string {
	if row.Int("SoftwareVersionMajor") < 17 {
		return "MS_XPRESS"
	}

	if found, _ := queryRows(ctx, c, tsql.BackupAlgorithm(id)); len(found) > 0 { // it stays unknown otherwise
		return found[0].Text("algorithm")
	}

	return ""
}

// fillManifest enters a row of tsql.BackupRecord or tsql.BackupHeader into a draft. The row decides which database it
// is, because a name can have passed to another one since the survey.
func fillManifest(s *chain.Set, row mssql.Row) error {
	if !backupheader.Describe(s, row) || s.Kind == "" {
		return fmt.Errorf("%w: its header is incomplete", errUnfinished)
	}

	s.Encryptor = cmp.Or(hex.EncodeToString(row.Bytes("EncryptorThumbprint")), s.Encryptor)
	if !row.Null(tsql.BrokerOn) {
		s.Broker = new(row.Bool(tsql.BrokerOn))
	}

	// The start is the instance manager's own reading, so every commit before it is inside. SQL Server's
	// times are local and in whole seconds. They serve only for the offset of its clock, and for the
	// finish of a backup whose end was not seen.
	s.End = s.Start
	finish := row.Time("BackupFinishDate")
	if s.Finish.IsZero() {
		clock, _ := serverClock(s.Zone, s.Start, row.Time("BackupStartDate").Sub(s.Start))
		s.Finish = notBefore(s.Start, finish.Add(time.Second), clock)
	}

	if ahead := finish.Sub(s.Finish).Round(offsetStep); ahead.Abs() <= largestOffset {
		s.UTCOffset = new(int(ahead.Minutes()))
	}

	return nil
}
