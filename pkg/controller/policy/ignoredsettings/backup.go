package ignoredsettings

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// checkBackupMode reports the fields of spec.backup that its mode does not use.
func checkBackupMode(spec *v1alpha1.BackupSpec) []string {
	if spec == nil || spec.Managed() {
		return nil
	}

	var fields []string
	for _, field := range []struct {
		name string
		set  bool
	}{
		{name: "fullSchedule", set: spec.FullSchedule != ""},
		{name: "differentialSchedule", set: spec.DifferentialSchedule != ""},
		{name: "logIntervalSeconds", set: spec.LogIntervalSeconds != 0},
		{name: "maxLogBackupsPerDay", set: spec.MaxLogBackupsPerDay != 0},
		{name: "retentionDays", set: spec.RetentionDays != 0},
		{name: "keep", set: spec.Keep != nil},
		{name: "recoveryPublicKey", set: spec.RecoveryPublicKey != ""},
		{name: "recoveryKeySecretRef", set: spec.RecoveryKeySecretRef != nil},
		{name: "ifArchiveExists", set: spec.IfArchiveExists != ""},
		{name: "restoreTest", set: spec.RestoreTest != nil},
		// With DiscardLog, the transaction log of an excluded database is kept.
		{name: "excludedDatabases", set: len(spec.ExcludedDatabases) > 0 && spec.Mode == v1alpha1.BackupExternal},
	} {
		if field.set {
			fields = append(fields, "backup."+field.name)
		}
	}

	if len(fields) == 0 {
		return nil
	}

	return []string{
		fmt.Sprintf("with backup.mode %s these settings have no effect: %s", spec.Mode, strings.Join(fields, ", ")),
	}
}
