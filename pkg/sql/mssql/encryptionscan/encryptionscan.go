// Package encryptionscan describes the scan with which SQL Server encrypts or decrypts the pages of a database.
// Until it ends, the database cannot be dropped, taken offline or made read-only.
package encryptionscan

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Values of encryption_scan_state for a scan that does not end by itself.
const (
	stateSuspended = 2
	stateAborted   = 3
)

// Describe returns the state of a database's unfinished encryption scan for a message, such as "has an encryption scan
// in progress (40%)". The caller puts the database's name in front. scan is the row from [tsql.UnfinishedScan].
func Describe(database string, scan mssql.Row) string {
	if why := WhyHalted(database, scan); why != "" {
		return why
	}

	// Steps of ten keep a status from changing at each reading.
	return fmt.Sprintf("has an encryption scan in progress (%d%%)", scan.Int(tsql.EncryptionPercent)/10*10)
}

// WhyHalted explains why a database's encryption scan has stopped, and what a person can do. The caller puts the
// database's name in front. It returns "" for a scan that will finish by itself.
func WhyHalted(database string, scan mssql.Row) string {
	switch scan.Int(tsql.EncryptionScan) {
	case stateSuspended:
		return "has an encryption scan that was suspended. " +
			"To continue it (in a contained group, with sql --outside), run: " +
			tsql.ResumeEncryptionManually(database)
	case stateAborted:
		return "has an encryption scan that was aborted. The error log of SQL Server says why (Msg 33114)"
	}

	return ""
}
