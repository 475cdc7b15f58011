package backups

import (
	"filippo.io/age"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/cron"
)

// checkPolicy returns the faults of a managed policy that admission cannot find.
func checkPolicy(policy *backup.Policy, restoreTestSchedule string) []error {
	var faults []error
	schedules := []struct{ field, text string }{
		{field: "fullSchedule", text: policy.Full},
		{field: "differentialSchedule", text: policy.Differential},
		{field: "restoreTest.schedule", text: restoreTestSchedule},
	}
	for _, schedule := range schedules {
		if _, err := cron.Parse(schedule.text); err != nil {
			faults = append(faults, specErrorf("spec.backup.%s: %v", schedule.field, err))
		}
	}

	if _, err := cron.Zone(policy.Zone); err != nil {
		faults = append(faults, specErrorf("spec.timezone is the time zone of the backup schedules: %v", err))
	}

	if _, err := age.ParseX25519Recipient(policy.Recipient); policy.Recipient != "" && err != nil {
		faults = append(faults, SpecError(
			"spec.backup.recoveryPublicKey is not a valid public key; copy it again from the output of age-keygen -y",
		))
	}

	return faults
}

// isManaged reports whether the instance managers take backups by this policy.
func isManaged(p *backup.Policy) bool { return p != nil && p.Mode == backup.ModeManaged }
