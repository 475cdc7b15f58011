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

// Describe enters a row into a set, except for its times. It reports whether the row is that of a finished backup. The
// kind is empty for a backup of single files or filegroups.
func Describe(s *chain.Set, row mssql.Row) (finished bool) {
	s.Kind = map[int64]chain.Kind{1: chain.Full, 2: chain.Log, 5: chain.Differential}[row.Int("BackupType")]
	s.Database, s.Family, s.SetGUID = row.Text("DatabaseName"), GUID(row, "FamilyGUID"), GUID(row, "BackupSetGUID")
	s.FirstLSN, s.LastLSN, s.CheckpointLSN = LSN(row, "FirstLSN"), LSN(row, "LastLSN"), LSN(row, "CheckpointLSN")
	s.FirstFork, s.LastFork, s.ForkPointLSN = GUID(row, "FirstRecoveryForkID"), GUID(row, "RecoveryForkID"),
		LSN(row, "ForkPointLSN")
	s.CopyOnly, s.BulkLogged, s.Damaged = row.Bool("IsCopyOnly"), row.Bool("HasBulkLoggedData"), row.Bool("IsDamaged")

	s.RecoveryModel, s.DatabaseVersion, s.RawBytes = row.Text("RecoveryModel"), int(row.Int("DatabaseVersion")),
		Number(row, "BackupSize")
	s.Version = fmt.Sprintf(
		"%d.%d.%d", row.Int("SoftwareVersionMajor"), row.Int("SoftwareVersionMinor"), row.Int("SoftwareVersionBuild"),
	)
	if s.Kind == chain.Differential {
		s.BaseGUID = GUID(row, "DifferentialBaseGUID")
	}

	return !s.LastLSN.IsZero() &&
		!slices.Contains([]string{s.Database, s.Family, s.SetGUID, s.FirstFork, s.LastFork}, "")
}

// LSN reads a decimal LSN. NULL is zero, and so is the highest value, which SQL Server shows for none.
func LSN(row mssql.Row, column string) chain.LSN {
	l, _ := chain.ParseLSN(row.Text(column))
	if !l.Less(chain.NewLSN(math.MaxUint32, 0, 0)) {
		return chain.LSN{}
	}

	return l
}

// GUID reads a uniqueidentifier, or its text, in capitals.
func GUID(row mssql.Row, column string) string {
	if b := row.Bytes(column); len(b) == 16 {
		e := binary.LittleEndian
		return fmt.Sprintf("%08X-%04X-%04X-%X-%X", e.Uint32(b), e.Uint16(b[4:]), e.Uint16(b[6:]), b[8:10], b[10:])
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
