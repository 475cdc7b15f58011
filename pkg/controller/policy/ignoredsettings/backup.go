package ignoredsettings

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// checkBackupMode reports the fields of spec.backup that its mode does not use.
func checkBackupMode(b *v1alpha1.BackupSpec) []string {
	if b == nil || b.Managed() {
		return nil
	}

	var fields []string
	for _, f := range []struct {
		name string
		set  bool
	}{
		{name: "fullSchedule", set: b.FullSchedule != ""},
		{name: "differentialSchedule", set: b.DifferentialSchedule != ""},
		{name: "logIntervalSeconds", set: b.LogIntervalSeconds != 0},
		{name: "maxLogBackupsPerDay", set: b.MaxLogBackupsPerDay != 0},
		{name: "retentionDays", set: b.RetentionDays != 0},
		{name: "recoveryPublicKey", set: b.RecoveryPublicKey != ""},
		{name: "restoreTest", set: b.RestoreTest != nil},
		// With DiscardLog, the transaction log of an excluded database is kept.
		{name: "excludedDatabases", set: len(b.ExcludedDatabases) > 0 && b.Mode == v1alpha1.BackupExternal},
	} {
		if f.set {
			fields = append(fields, "backup."+f.name)
		}
	}

	if len(fields) == 0 {
		return nil
	}

	return []string{
		fmt.Sprintf("with backup.mode %s these settings have no effect: %s", b.Mode, strings.Join(fields, ", ")),
	}
}
