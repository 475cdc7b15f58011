package check

import (
	"context"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/gitops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// checkBackups adds the rows about the backups of a group or an instance: their health, restore tests, encryption,
// integrity checks and the recovery key. It relies on the operator's status, and does not contact the store.
func (ch *Checker) checkBackups(ctx context.Context, s *section, server backups.Server) {
	program := ch.programFor(server)

	policy := server.Spec.Backup
	setUpCommand := backups.SetUpCommand(program, server.GetName())
	switch policy.Effective().Mode {
	case v1alpha1.BackupManaged:
		judgeManagedBackups(s, server, program)
		judgeRestoreTests(s, server, program)
	case v1alpha1.BackupDiscardLog:
		s.addNote(CodeLogDiscarded, "backups", "none: the backup mode is DiscardLog, so nothing can be restored",
			setUpCommand)
	case v1alpha1.BackupExternal:
		judgeExternalBackups(s, server.Conditions, program, setUpCommand)
	}

	// A blocked encryption has one row, which also says what that means for the backups.
	encryptionBlock := judgeEncryption(s, server.Object, program)

	problems := server.Status.Problems
	onlyAwaitsEncryption := len(problems) == 1 && problems[0].Reason == backup.ReasonAwaitsEncryption
	if encryptionBlock == "" || !onlyAwaitsEncryption {
		judgeBackupProblems(s, server, program)
	}

	judgeIntegrity(s, server.Integrity, program)

	if store := policy.Effective().Store; backups.Unencrypted(store) {
		s.addNote(CodeStoreUnencrypted, "backup store", "backups travel to "+store.Location().Host()+" unencrypted",
			"use a URL with https")
	}

	// An unsaved key that blocks the encryption already has its row.
	if cluster.HasRecoveryKey(policy) && encryptionBlock != v1alpha1.ReasonRecoveryKeyNotSaved {
		saved, err := cluster.RecoveryKeySaved(ctx, ch.Client, server.GetNamespace(), server.GetName())
		judgeRecoveryKey(s, server.GetName(), saved, err, program)
	}
}

// judgeManagedBackups reports on the backups that the operator takes, from the condition BackupsHealthy. A true
// condition counts only while the status is current and the server is available.
func judgeManagedBackups(s *section, server backups.Server, program cmdline.Program) {
	addUnknown := func(reason, why string) {
		s.addNote(
			reasons.FirstCode(reason, v1alpha1.ReasonBackupsUnknown),
			"backups",
			"unknown: "+why,
			program.Command("status", server.GetName()),
		)
	}
	available := meta.FindStatusCondition(server.Conditions, v1alpha1.ConditionAvailable)
	switch healthy := meta.FindStatusCondition(server.Conditions, v1alpha1.ConditionBackupsHealthy); {
	case healthy == nil:
		addUnknown("", "the operator has not reported on backups")
	case healthy.Status == metav1.ConditionFalse: // judgeBackupProblems reports that
	case healthy.Status != metav1.ConditionTrue:
		addUnknown(healthy.Reason, healthy.Message)
	case server.ObservedGeneration < server.GetGeneration():
		addUnknown("", "the operator has not processed the current spec")
	case available != nil && available.Status != metav1.ConditionTrue && available.Reason != v1alpha1.ReasonVolumeFull:
		addUnknown("", available.Message)
	default:
		s.addReportedOK("backups", healthy.Message)
	}
}

// judgeRestoreTests reports whether a restore test has proven the backups. A failed or overdue test gets its warning
// elsewhere, from the condition BackupsHealthy.
func judgeRestoreTests(s *section, server backups.Server, program cmdline.Program) {
	const row = "restore test"
	tests := server.Tests

	code := reasons.Code(v1alpha1.ReasonRestoreUnproven)
	testCommand := program.Command("backup test", server.GetName())
	switch unproven := backups.DescribeUnproven(tests.Proofs()); {
	case tests.Unproven != "":
		s.addNote(code, row, "not proven", testCommand)
	case server.Spec.Backup.Effective().RestoreTest.Schedule == backup.Never:
		s.addNote(code, row, "none is scheduled: spec.backup.restoreTest.schedule is Never", testCommand)
	case tests.LastSuccess == nil:
		s.addNote(code, row, "none has succeeded yet", testCommand)
	case len(unproven) > 0:
		s.addNote(code, row, strings.Join(unproven, "; "), "see spec.backup.restoreTest.maxSize; "+testCommand)
	default:
		s.addReportedOK(row, "proven "+humanize.RFC3339(tests.LastSuccess.CompletedAt.Time)+": "+
			backups.Printable(tests.LastSuccess.Message))
	}
}

// judgeIntegrity adds a row that says whether a restore test or DBCC CHECKDB has recently covered every database, and
// names those that lack one.
func judgeIntegrity(s *section, integrity *v1alpha1.IntegrityStatus, program cmdline.Program) {
	switch within := " in " + humanize.Age(v1alpha1.CheckedWithin); {
	case integrity == nil: // no server has run yet
	case integrity.Unknown && integrity.UncheckedCount == 0:
		s.addNote(CodeUnchecked, "integrity", "unknown: the primary has reported no database yet, or not all of them",
			program.Name+" explain "+CodeUnchecked)
	case integrity.UncheckedCount == 0:
		s.addReportedOK("integrity", "a restore test or DBCC CHECKDB has covered every database"+within)
	default:
		s.addNote(CodeUnchecked, "integrity",
			humanize.Count(int(integrity.UncheckedCount), "database")+" without a restore test or DBCC CHECKDB"+within+
				": "+
				backups.Printable(humanize.Some(integrity.Unchecked, maxNamedDatabases)),
			program.Name+" explain "+CodeUnchecked)
	}
}

// judgeBackupProblems warns while backups fail, even if the policy still tolerates that, with
// the remedy of the worst problem.
func judgeBackupProblems(s *section, server backups.Server, program cmdline.Program) {
	healthy := meta.FindStatusCondition(server.Conditions, v1alpha1.ConditionBackupsHealthy)
	findings := diagnosis.OfBackups(server.View())

	if healthy == nil || (healthy.Status != metav1.ConditionFalse && len(findings) == 0) {
		return
	}

	code := reasons.FirstCode(healthy.Reason, v1alpha1.ReasonBackupsFailing)
	message := healthy.Message
	hint := program.Name + " explain " + healthy.Reason

	if len(findings) > 0 {
		code = reasons.Code(findings[0].Reason)
		step := gitops.NameOwners(findings[0].Steps, server.View().Object())[0]
		step.Command = program.Adopt(step.Command)
		message = describeFindings(findings)
		hint = step.String()
	} else if problems := server.Status.Problems; len(problems) > 0 && problems[0].Remedy != "" {
		hint = problems[0].Remedy + "; " + hint
	}

	s.addWarning(code, diagnosis.TopicBackups, message, hint)
}

// judgeRecoveryKey reports whether the user has recorded that the recovery key is saved outside the cluster. readErr is
// the error of reading the key's Secret.
func judgeRecoveryKey(s *section, name string, saved bool, readErr error, program cmdline.Program) {
	const row = "recovery key"
	switch secret := v1alpha1.RecoverySecretName(name); {
	case apierrors.IsNotFound(readErr):
		s.addNote(CodeKeyNotSaved, row, "there is no Secret "+secret+" yet", program.Command("status", name))
	case readErr != nil:
		s.addNote(CodeCannotCheck, row, "unknown: cannot read Secret "+secret+": "+readErr.Error(), "")
	case saved:
		s.addOK(row, "recorded as saved outside the cluster; the copy is not checked")
	default:
		s.addNote(CodeKeyNotSaved, row,
			"not saved outside the cluster: without it, a restore lacks passwords and TDE certificates",
			program.Command("backup key", name))
	}
}

// maxNamedDatabases keeps a row short on a server with many databases.
const maxNamedDatabases = 5

// newDatabaseAge is how long the status of a server can lack a new database: its instance manager checks once a minute,
// and the operator at least every five minutes.
const newDatabaseAge = 6 * time.Minute

// judgeNewDatabases adds a note about the server's databases that became ready in the last few minutes. The server's
// status can lag behind them, so the rows about backups and integrity may not cover them yet.
func judgeNewDatabases(s *section, server metav1.Object, databases []v1alpha1.SQLServerDatabase, now time.Time) {
	var names []string
	for i := range databases {
		database := &databases[i]
		if database.Namespace != server.GetNamespace() || database.Spec.ServerRef.Name != server.GetName() {
			continue
		}

		ready := meta.FindStatusCondition(database.Status.Conditions, v1alpha1.ConditionReady)
		isReady := ready != nil && ready.Status == metav1.ConditionTrue
		if isReady && now.Sub(ready.LastTransitionTime.Time).Abs() < newDatabaseAge {
			names = append(names, database.DatabaseName())
		}
	}

	if len(names) > 0 {
		s.addNote(CodeUnchecked, "new databases",
			"the rows about backups and integrity may not cover these yet: "+
				backups.Printable(humanize.Some(names, maxNamedDatabases)), "check again in a few minutes")
	}
}
