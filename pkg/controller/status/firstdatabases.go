package status

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// fillAwaitedDatabases lists the databases of the spec that a new group cannot write yet. Once the list has been empty
// it stays so, and a database that is added later takes Ready from no client. record may be nil.
func fillAwaitedDatabases(f GroupFacts, record *v1alpha1.GroupDatabasesStatus) {
	stored := f.Group.Status.GroupDatabases

	isNewGroup := !f.Group.Status.InitializationComplete || (stored != nil && len(stored.Awaited) > 0)
	if record == nil || !isNewGroup {
		return
	}

	writable := slices.Concat(record.Opened, f.onlineDatabasesThatStayOutside())
	record.Awaited = nil

	for _, wanted := range f.Group.Spec.Databases {
		if !hasName(writable, wanted.Name) {
			record.Awaited = append(record.Awaited, wanted.Name)
		}
	}
}

// onlineDatabasesThatStayOutside returns the primary's databases that accept writes without the group. Those that are
// about to join are left out, because their commits then wait for a secondary.
func (f GroupFacts) onlineDatabasesThatStayOutside() (names []string) {
	primary := f.respondingPrimary()
	if primary == nil {
		return nil
	}

	joining := f.joiningDatabases()

	for _, db := range primary.Local.UserDatabases {
		if !db.InGroup && db.State == ag.DatabaseOnline && !hasName(joining, db.Name) {
			names = append(names, db.Name)
		}
	}

	return names
}

func hasName(databases []string, name string) bool {
	return slices.ContainsFunc(databases, func(other string) bool { return strings.EqualFold(other, name) })
}

// withAwaitedDatabases keeps Ready False while an available group awaits databases. It changes and returns verdicts.
func withAwaitedDatabases(verdicts map[string]Verdict, record *v1alpha1.GroupDatabasesStatus) map[string]Verdict {
	isAvailable := verdicts[v1alpha1.ConditionAvailable].status == metav1.ConditionTrue
	if isAvailable && record != nil && len(record.Awaited) > 0 {
		verdicts[v1alpha1.ConditionReady] = falseVerdict(v1alpha1.ReasonDatabasesMissing,
			"waiting for "+humanize.Some(record.Awaited, maxNamed)+" of spec.databases to accept writes")
	}

	return verdicts
}
