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

// completeManifest fills in the draft manifest of an entry from the backup's row in msdb, and saves it. If msdb has no
// row and mayReadHeader is true, it uses the header of the backup file instead.
func (a *archiver) completeManifest(ctx context.Context, conn mssql.Conn, entry *entry, mayReadHeader bool) error {
	rows, err := queryRows(ctx, conn, tsql.BackupRecord(entry.set.ID))
	if len(rows) == 0 && mayReadHeader {
		rows, err = a.readHeader(ctx, conn, entry.set)
	}

	if len(rows) == 0 {
		return cmp.Or(err, errUnfinished)
	}

	set := entry.set
	if err := fillManifest(&set, rows[0]); err != nil {
		return err
	}

	entry.bytes = backupheader.Number(rows[0], "CompressedBackupSize")
	if entry.bytes != set.RawBytes {
		set.Compression = readCompressionAlgorithm(ctx, conn, set.ID, rows[0])
	}

	entry.set = set
	// If this fails, a later run finds the draft and completes it again.
	a.LogOnce("backups: manifests in the spool", a.saveManifest(set))

	return nil
}

// readHeader reads the header of a complete backup file. It returns errUnfinished if SQL Server refuses the file.
func (a *archiver) readHeader(ctx context.Context, conn mssql.Conn, set chain.Set) ([]mssql.Row, error) {
	results, err := conn.Query(ctx, tsql.BackupHeader(a.site.Disk.Path(a.dataFile(set))))
	if err != nil && mssql.AsError(err).Kind == ag.ErrMsg {
		return nil, fmt.Errorf("%w: %w", errUnfinished, err)
	}

	return mssql.Rows(results, err)
}

// readCompressionAlgorithm returns the algorithm of a compressed backup, or "" if it cannot be read.
func readCompressionAlgorithm(ctx context.Context, conn mssql.Conn, id string, header mssql.Row) string {
	const major2025 = 17

	// Before SQL Server 2025, MS_XPRESS is the only algorithm whose backups restore on any server.
	if header.Int("SoftwareVersionMajor") < major2025 {
		return "MS_XPRESS"
	}

	if rows, _ := queryRows(ctx, conn, tsql.BackupAlgorithm(id)); len(rows) > 0 {
		return rows[0].Text("algorithm")
	}

	return ""
}

// fillManifest copies a row of tsql.BackupRecord or tsql.BackupHeader into a draft manifest. The row decides which
// database the backup is of, because the name may have passed to another database since the survey.
func fillManifest(set *chain.Set, row mssql.Row) error {
	if !backupheader.Describe(set, row) || set.Kind == "" {
		return fmt.Errorf("%w: its header is incomplete", errUnfinished)
	}

	set.Encryptor = cmp.Or(hex.EncodeToString(row.Bytes("EncryptorThumbprint")), set.Encryptor)
	if !row.Null(tsql.BrokerOn) {
		set.Broker = new(row.Bool(tsql.BrokerOn))
	}

	// The start is the instance manager's own reading, so every commit before it is inside. SQL Server's
	// times are local and in whole seconds. They serve only for the offset of its clock, and for the
	// finish of a backup whose end was not seen.
	set.End = set.Start
	finish := row.Time("BackupFinishDate")
	if set.Finish.IsZero() {
		clock, _ := serverClock(set.Zone, set.Start, row.Time("BackupStartDate").Sub(set.Start))
		set.Finish = notBefore(set.Start, finish.Add(time.Second), clock)
	}

	if ahead := finish.Sub(set.Finish).Round(offsetStep); ahead.Abs() <= largestOffset {
		set.UTCOffset = new(int(ahead.Minutes()))
	}

	return nil
}
