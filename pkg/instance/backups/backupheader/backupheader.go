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

// Describe copies the row that describes a backup into set: its database, LSNs, recovery forks and size, but not its
// times. It reports whether the row is complete, as that of a finished backup is. The kind stays empty for a backup of
// single files or filegroups.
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

// LSN reads a column with an LSN in decimal form. It returns the zero LSN for NULL, and for the highest possible value,
// with which SQL Server says that there is none.
func LSN(row mssql.Row, column string) chain.LSN {
	lsn, _ := chain.ParseLSN(row.Text(column))
	if !lsn.Less(chain.NewLSN(math.MaxUint32, 0, 0)) {
		return chain.LSN{}
	}

	return lsn
}

// GUID reads a column with a GUID, as a uniqueidentifier or as text, and returns it as text in capitals. In the binary
// form, the first three groups are little-endian.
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
