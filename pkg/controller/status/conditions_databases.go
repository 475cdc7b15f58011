package status

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// judgeDatabasesReadyIfKnown returns the verdict for DatabasesReady, and whether it is known. A True condition does not
// turn False while a replica is unreachable, because its databases cannot be checked.
func judgeDatabasesReadyIfKnown(f GroupFacts) (Verdict, bool) {
	verdict := judgeDatabasesReady(f)
	storedStatus := FindCondition(f.Group.Status.Conditions, v1alpha1.ConditionDatabasesReady).Status
	if verdict.status == metav1.ConditionTrue || storedStatus != metav1.ConditionTrue {
		return verdict, true
	}

	for _, replica := range f.Report.Snapshot.Replicas {
		if replica.Local.Reach != ag.ReachOK {
			return verdict, false
		}
	}

	return verdict, true
}

// judgeDatabasesReady returns the verdict for DatabasesReady, which is True if every data replica has every database of
// spec.databases.
func judgeDatabasesReady(f GroupFacts) Verdict {
	if len(f.Group.Spec.Databases) == 0 {
		return trueVerdict(v1alpha1.ReasonAsExpected, "the spec lists no databases")
	}

	if f.Report == nil || !f.Initialized() {
		return notCreatedVerdict(f)
	}

	if missing := listMissingCopies(f); len(missing) > 0 {
		return missingCopiesVerdict(f, missing).asProblem(diagnosis.ChangeWaits)
	}

	parts := []string{"every database in the spec is in the group on every replica"}
	parts = append(parts, agops.KeptBackups(f.Report.Memory)...)

	return trueVerdict(v1alpha1.ReasonAsExpected, strings.Join(parts, "; "))
}

// listMissingCopies returns "DATABASE on REPLICA" for each database of the spec that a data replica does not have yet.
func listMissingCopies(f GroupFacts) []string {
	var missing []string
	for _, wanted := range f.Group.Spec.Databases {
		if objectsync.HasDatabaseObject(f.Report.Policy, wanted.Name) {
			continue // its SQLServerDatabase object reports on it
		}

		isSeededCopy := func(db ag.Database) bool {
			return strings.EqualFold(db.Name, wanted.Name) &&
				db.Sync != ag.SyncUnknown &&
				db.Sync != ag.SyncInitializing
		}
		for i := range f.Report.Snapshot.Replicas {
			replica := &f.Report.Snapshot.Replicas[i]
			if replica.Mode != ag.ModeConfigurationOnly &&
				!slices.ContainsFunc(databaseStatesOf(replica), isSeededCopy) {
				missing = append(missing, describeCopy(wanted.Name, replica.Name))
			}
		}
	}

	return missing
}

func describeCopy(database, replica string) string { return database + " on " + replica }

// missingCopiesVerdict returns the False verdict for DatabasesReady. The message lists the missing copies, followed by
// the failures that may explain them: seeding, the steps that set up the group, and restores from the backup store.
func missingCopiesVerdict(f GroupFacts, missingCopies []string) Verdict {
	message := "databases not yet in the group: " + strings.Join(missingCopies, ", ")
	reason := v1alpha1.ReasonDatabasesMissing

	// A failed restore or seeding is still remembered after its copy has arrived, or its database is gone.
	isMissing := func(database, replica string) bool {
		return slices.ContainsFunc(missingCopies, func(missing string) bool {
			return strings.EqualFold(missing, describeCopy(database, replica))
		})
	}

	var restoreErrors []string

	for _, replica := range f.Report.Snapshot.Replicas {
		for _, rebuild := range replica.Manager.Rebuilds {
			if rebuild.Failure != "" && isMissing(rebuild.Database, replica.Name) {
				restoreErrors = append(restoreErrors, fmt.Sprintf("%s cannot restore %s from the backup store: %s",
					replica.Name, rebuild.Database, rebuild.Failure))
			}
		}

		if replica.SeenByPrimary != nil &&
			len(replica.SeenByPrimary.SeedingFailed) > 0 &&
			!replica.IsRestoringFromStore() {
			reason = v1alpha1.ReasonSeedingFailed
			message += fmt.Sprintf("; seeding to %s failed: %s",
				replica.Name, strings.Join(replica.SeenByPrimary.SeedingFailed, ", "))
		}
	}

	for _, step := range f.Report.Memory.Setup {
		database, replica, isSeeding := agops.ParseSeedingStep(step.Step)
		if step.LastError == "" || (isSeeding && !isMissing(database, replica)) {
			continue
		}

		reasonForPerson, text := step.ForPerson()
		if reasonForPerson != "" { // a person must act, so this reason takes precedence
			reason = reasonForPerson
		}

		message += "; " + agops.DescribeStep(step.Step) + ": " + text
	}

	shortened := func(parts ...string) string {
		return diagnosis.Text(diagnosis.New(reason, diagnosis.NoImpact, strings.Join(parts, "; ")))
	}
	verdict := falseVerdict(reason, shortened(append([]string{message}, restoreErrors...)...))

	// The screen quotes the errors of the instance managers below the sentence.
	if len(restoreErrors) > 0 {
		finding := diagnosis.New(reason, diagnosis.NoImpact, shortened(message))
		finding.Error = shortened(restoreErrors...)
		verdict.findings = []diagnosis.Finding{finding}
	}

	return verdict
}
