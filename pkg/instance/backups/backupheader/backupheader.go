// Package backupheader reads the rows that describe a backup set: those of RESTORE HEADERONLY, and those of
// msdb under the same column names.
package backupheader

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// kindByBackupType maps the values of the column BackupType.
var kindByBackupType = map[int64]chain.Kind{1: chain.Full, 2: chain.Log, 5: chain.Differential}

// Describe copies a row into a set, except for its times. It reports whether the row is that of a finished backup. The
// kind is empty for a backup of single files or filegroups.
func Describe(set *chain.Set, row mssql.Row) (finished bool) {
	set.Kind = kindByBackupType[row.Int("BackupType")]
	set.Database = row.Text("DatabaseName")
	set.Family = GUID(row, "FamilyGUID")
	set.SetGUID = GUID(row, "BackupSetGUID")

	set.FirstLSN = LSN(row, "FirstLSN")
	set.LastLSN = LSN(row, "LastLSN")
	set.CheckpointLSN = LSN(row, "CheckpointLSN")
	set.FirstFork = GUID(row, "FirstRecoveryForkID")
	set.LastFork = GUID(row, "RecoveryForkID")
	set.ForkPointLSN = LSN(row, "ForkPointLSN")

	set.CopyOnly = row.Bool("IsCopyOnly")
	set.BulkLogged = row.Bool("HasBulkLoggedData")
	set.Damaged = row.Bool("IsDamaged")
	set.RecoveryModel = row.Text("RecoveryModel")
	set.DatabaseVersion = int(row.Int("DatabaseVersion"))
	set.RawBytes = Number(row, "BackupSize")
	set.Version = fmt.Sprintf(
		"%d.%d.%d", row.Int("SoftwareVersionMajor"), row.Int("SoftwareVersionMinor"), row.Int("SoftwareVersionBuild"),
	)

	if set.Kind == chain.Differential {
		set.BaseGUID = GUID(row, "DifferentialBaseGUID")
	}

	required := []string{set.Database, set.Family, set.SetGUID, set.FirstFork, set.LastFork}

	return !set.LastLSN.IsZero() && !slices.Contains(required, "")
}

// LSN reads a decimal LSN. NULL is zero, and so is the highest value, which SQL Server shows for none.
func LSN(row mssql.Row, column string) chain.LSN {
	lsn, _ := chain.ParseLSN(row.Text(column))
	if !lsn.Less(chain.NewLSN(math.MaxUint32, 0, 0)) {
		return chain.LSN{}
	}

	return lsn
}

// GUID reads a uniqueidentifier, or its text, in capitals.
func GUID(row mssql.Row, column string) string {
	if b := row.Bytes(column); len(b) == 16 {
		order := binary.LittleEndian

		return fmt.Sprintf(
			"%08X-%04X-%04X-%X-%X", order.Uint32(b), order.Uint16(b[4:]), order.Uint16(b[6:]), b[8:10], b[10:],
		)
	}

	return strings.ToUpper(row.Text(column))
}

// Number reads an integer or a decimal column.
func Number(row mssql.Row, column string) int64 {
	if n, err := strconv.ParseInt(row.Text(column), 10, 64); err == nil {
		return n
	}

	return row.Int(column)
}
