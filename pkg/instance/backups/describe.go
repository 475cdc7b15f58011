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

// completeManifest adds to the draft manifest of a backup in the spool what only SQL Server knows, such as its LSNs. It
// updates entry, and saves the manifest. The facts come from msdb or, if msdb has none and mayReadHeader is true, from
// the header of the backup file. Without them it returns an error.
func (a *archiver) completeManifest(
	ctx context.Context,
	conn mssql.Conn,
	entry *spooledBackup,
	mayReadHeader bool,
) error {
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

// fillManifest copies SQL Server's description of a backup into its draft manifest, and works out the backup's times.
// row comes from msdb or from the header of the file. It overwrites even the database in the draft, because the name
// may have passed to another database since the draft was made.
func fillManifest(set *chain.Set, row mssql.Row) error {
	if !backupheader.Describe(set, row) || set.Kind == "" {
		return fmt.Errorf("%w: its header is incomplete", errUnfinished)
	}

	set.Encryptor = cmp.Or(hex.EncodeToString(row.Bytes("EncryptorThumbprint")), set.Encryptor)
	if !row.Null(tsql.BrokerOn) {
		set.Broker = new(row.Bool(tsql.BrokerOn))
	}

	// End is the time up to which the backup has every commit. That is certain for Start, which the instance manager
	// read from its own clock before the statement.
	set.End = set.Start

	// If the instance manager did not see the backup finish, SQL Server's time must do. It is local, in whole seconds.
	localFinish := row.Time("BackupFinishDate")
	if set.Finish.IsZero() {
		zone, _ := serverTimeZone(set.Zone, set.Start, row.Time("BackupStartDate").Sub(set.Start))
		set.Finish = localTimeToUTC(set.Start, localFinish.Add(time.Second), zone)
	}

	// The difference between the two finish times is the offset of SQL Server's time zone.
	if ahead := localFinish.Sub(set.Finish).Round(offsetStep); ahead.Abs() <= largestOffset {
		set.UTCOffset = new(int(ahead.Minutes()))
	}

	return nil
}
