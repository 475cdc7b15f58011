package rules

// This file lists the backup rules that a test can turn off with [Situation.Omits], to show what each of them prevents.
// The B numbers are those of docs/internals/backups.md. Tests turn the rules off by the constants of package sql/ag, so
// the values here must equal those.

const (
	// ruleDataBackupFollowsHole says that a data backup follows each hole in the log backups (B3).
	ruleDataBackupFollowsHole = "B3"

	// ruleFirstFullBackupIsStored says that the first full backup goes to the store (B6).
	ruleFirstFullBackupIsStored = "B6"

	// ruleYieldToOtherBackupSoftware says that the operator gives way to other backup software (B7).
	ruleYieldToOtherBackupSoftware = "B7"

	// ruleBackUpFillingLog says that a filling transaction log is backed up at once (B8).
	ruleBackUpFillingLog = "B8"

	// ruleLogBackupsOutlastStoreFailure says that log backups continue while the store fails (B9).
	ruleLogBackupsOutlastStoreFailure = "B9"
)
