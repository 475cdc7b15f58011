package v1alpha1

import (
	"cmp"

	"k8s.io/apimachinery/pkg/api/resource"
)

// Defaults of spec.backup. They are not in the schema, so that a manifest in Git equals the stored object.
const (
	DefaultFullSchedule              = "0 1 * * 0"
	DefaultDifferentialSchedule      = "0 1 * * 1-6"
	DefaultLogIntervalSeconds        = 300
	DefaultRetentionDays             = 30
	DefaultRestoreTestSchedule       = "0 4 * * 0"
	DefaultRestoreTestMaxSize        = "100Gi"
	DefaultRestoreTestTimeoutSeconds = 14400
	DefaultCAKey                     = "ca.crt"
)

// Effective returns the policy with all defaults filled in. Without spec.backup, the mode is External.
func (b *BackupSpec) Effective() BackupSpec {
	if b == nil {
		return BackupSpec{Mode: BackupExternal}
	}

	effective := *b.DeepCopy()
	effective.Mode = cmp.Or(effective.Mode, BackupManaged)
	if effective.Mode != BackupManaged {
		return BackupSpec{Mode: effective.Mode, ExcludedDatabases: effective.ExcludedDatabases}
	}

	effective.IfArchiveExists = cmp.Or(effective.IfArchiveExists, IfArchiveExistsWait)
	effective.FullSchedule = cmp.Or(effective.FullSchedule, DefaultFullSchedule)
	effective.DifferentialSchedule = cmp.Or(effective.DifferentialSchedule, DefaultDifferentialSchedule)
	effective.LogIntervalSeconds = cmp.Or(effective.LogIntervalSeconds, DefaultLogIntervalSeconds)
	effective.RetentionDays = cmp.Or(effective.RetentionDays, DefaultRetentionDays)
	effective.RestoreTest = cmp.Or(effective.RestoreTest, &RestoreTestSpec{})
	restoreTest := effective.RestoreTest
	restoreTest.Schedule = cmp.Or(restoreTest.Schedule, DefaultRestoreTestSchedule)
	restoreTest.MaxSize = cmp.Or(restoreTest.MaxSize, new(resource.MustParse(DefaultRestoreTestMaxSize)))
	restoreTest.TimeoutSeconds = cmp.Or(restoreTest.TimeoutSeconds, DefaultRestoreTestTimeoutSeconds)

	return effective
}
