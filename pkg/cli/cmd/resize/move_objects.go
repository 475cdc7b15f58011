package resize

import (
	"context"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
)

// objectsTimeout is how long the move waits for logins and jobs. A replica compares them every minute, and SQL Server
// Agent refuses jobs for up to three minutes after a start. A difference that outlasts both needs a person.
const objectsTimeout = 5 * time.Minute

// differencesMetric counts the objects in which a replica differs from the primary. An instance manager serves it only
// after its first comparison.
const differencesMetric = "mssql_server_objects_differences"

// addUncopiedObjects adds to the plan what it means that the spec has the copying of logins or jobs switched off.
func (m *move) addUncopiedObjects(plan *change.Plan) {
	var modes v1alpha1.ServerObjectsSpec
	if m.Group.Spec.ServerObjects != nil {
		modes = *m.Group.Spec.ServerObjects
	}

	if modes.Logins == v1alpha1.ServerObjectsReport {
		plan.Add("risk", "spec.serverObjects.logins is Report: logins are not copied to the new volumes, and are "+
			"lost with the last old one; to keep them, set it to Sync first")
		plan.Raise(change.Copy)

		m.acceptsLossOfLogins = true
	}

	if modes.Jobs == "" || modes.Jobs == v1alpha1.ServerObjectsReport {
		plan.Add("jobs", "Agent jobs are not copied, so the command stops if a new replica lacks one; "+
			"to copy them, set spec.serverObjects.jobs to Sync first")
	}
}

// whyWaitForObjects is [move.whyObjectsMayBeLost] for a wait. It returns a refusal after objectsTimeout.
func (m *move) whyWaitForObjects(ctx context.Context) (string, error) {
	why := m.whyObjectsMayBeLost(ctx)
	now := m.Factory.Clock().Now()

	switch {
	case why == "":
		m.waitsForObjectsSince = time.Time{}
	case m.waitsForObjectsSince.IsZero():
		m.waitsForObjectsSince = now
	case now.Sub(m.waitsForObjectsSince) > objectsTimeout:
		return "", m.explainObjectsAtRisk(why)
	}

	return why, nil
}

func (m *move) explainObjectsAtRisk(why string) error {
	return exit.Errorf(exit.Refused,
		"make the replicas equal, and run the same command again: docs/tasks/storage.md#logins-and-jobs",
		"cannot rebuild the replicas of %s, because logins or jobs could be lost: %s", m.Name, why)
}

// whyObjectsMayBeLost returns why a rebuild or a switchover could lose logins, jobs or other server objects, or "".
func (m *move) whyObjectsMayBeLost(ctx context.Context) string {
	reason := change.Condition(m.Group, v1alpha1.ConditionServerObjectsInSync).Reason
	isHarmless := reason == v1alpha1.ReasonBackupJobsIdle ||
		(reason == v1alpha1.ReasonLoginsDiffer && m.acceptsLossOfLogins)

	if differences := change.DescribeDifferingObjects(m.Group); differences != "" && !isHarmless {
		return differences
	}

	// The condition is True while a new replica has not reported, and a harmless reason hides the other ones.
	for _, replica := range m.Group.Status.ReplicaStatuses {
		if replica.Name == m.Group.Status.PrimaryReplica || replica.AvailabilityMode == v1alpha1.ConfigurationOnly {
			continue
		}

		if why := m.askForDifferences(ctx, replica.Name); why != "" {
			return why
		}
	}

	return ""
}

// askForDifferences returns why a secondary is not known to have the logins and jobs of the primary, or "".
func (m *move) askForDifferences(ctx context.Context, replica string) string {
	var metrics []byte

	managers, err := backups.Managers(&m.Call)
	if err == nil {
		metrics, err = managers.Metrics(ctx, m.Namespace, replica)
	}

	logins := countOfDifferences(string(metrics), "login")
	jobs := countOfDifferences(string(metrics), "job")

	switch {
	case err != nil:
		return replica + " does not report its logins and jobs: " + status.ShortError(err)
	case logins == "" || jobs == "":
		return replica + " has not compared its logins and jobs with those of the primary yet"
	case logins != "0" && !m.acceptsLossOfLogins:
		return "the logins of " + replica + " differ from those of the primary"
	case jobs != "0":
		return "jobs or other objects of " + replica + " differ from those of the primary"
	}

	return ""
}

// countOfDifferences returns the value of differencesMetric for one type of object as it is written, or "".
func countOfDifferences(metrics, objectType string) string {
	_, rest, _ := strings.Cut(metrics, "\n"+differencesMetric+`{type="`+objectType+`"} `)
	count, _, _ := strings.Cut(rest, "\n")

	return count
}
