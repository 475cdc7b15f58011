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

	e := *b.DeepCopy()
	e.Mode = cmp.Or(e.Mode, BackupManaged)
	if e.Mode != BackupManaged {
		return BackupSpec{Mode: e.Mode, ExcludedDatabases: e.ExcludedDatabases}
	}

	e.FullSchedule = cmp.Or(e.FullSchedule, DefaultFullSchedule)
	e.DifferentialSchedule = cmp.Or(e.DifferentialSchedule, DefaultDifferentialSchedule)
	e.LogIntervalSeconds = cmp.Or(e.LogIntervalSeconds, DefaultLogIntervalSeconds)
	e.RetentionDays = cmp.Or(e.RetentionDays, DefaultRetentionDays)
	e.RestoreTest = cmp.Or(e.RestoreTest, &RestoreTestSpec{})
	t := e.RestoreTest
	t.Schedule = cmp.Or(t.Schedule, DefaultRestoreTestSchedule)
	t.MaxSize = cmp.Or(t.MaxSize, new(resource.MustParse(DefaultRestoreTestMaxSize)))
	t.TimeoutSeconds = cmp.Or(t.TimeoutSeconds, DefaultRestoreTestTimeoutSeconds)

	return e
}
