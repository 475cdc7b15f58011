package status

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Import is the import of one database that is running or has failed.
type Import struct {
	Database string `json:"database"`
	// Reason and Message are those of the object's condition Ready.
	Reason  string `json:"reason"`
	Message string `json:"message"`
	// Percent is 0 unless backups are being restored.
	Percent int32 `json:"percent"`
}

// ImportOf returns the state of a database's import, or nil if none is requested or the import has succeeded.
func ImportOf(database *v1alpha1.SQLServerDatabase) *Import {
	if database.Spec.ImportFrom == nil ||
		(!database.ImportAsked() && database.Status.Restore.Phase == v1alpha1.RestoreDone) {
		return nil
	}

	dbImport := &Import{Database: database.DatabaseName(), Message: "waiting for the operator to start the import"}
	if ready := meta.FindStatusCondition(database.Status.Conditions, v1alpha1.ConditionReady); ready != nil {
		dbImport.Reason = ready.Reason
		dbImport.Message = ready.Message
	}

	if dbImport.Reason == v1alpha1.ReasonImporting {
		dbImport.Percent = database.Status.ProgressPercent
	}

	return dbImport
}

// Text is the state in one line.
func (x Import) Text() string {
	text := strings.ReplaceAll(x.Message, "\n", "; ")
	if x.Percent > 0 {
		text += fmt.Sprintf(" (%d%%)", x.Percent)
	}

	return text
}

// importsInto returns the imports among the databases that are declared for a server.
func importsInto(name string, declared []v1alpha1.SQLServerDatabase) (imports []Import) {
	for i := range declared {
		if x := ImportOf(&declared[i]); x != nil && declared[i].Spec.ServerRef.Name == name {
			imports = append(imports, *x)
		}
	}

	return imports
}
