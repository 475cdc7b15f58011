package database

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxStallBytes bounds what a condition quotes of a failure.
const maxStallBytes = 2000

// unlessStalled returns the condition Ready of a running restore, import or replacement. report can be nil.
//
// A stall does not use the reason ImportBlocked, because older plugins then delete the import with all that it has
// restored.
func unlessStalled(running metav1.Condition, report *backup.RestoreReport) metav1.Condition {
	if report == nil || report.Stall == nil {
		return running
	}

	reason := v1alpha1.ReasonRestoreStalled
	if report.Import != nil && report.Stall.NeedsCertificate {
		reason = v1alpha1.ReasonImportNeedsCertificate
	}

	cause := humanize.Shorten(report.Stall.Message, maxStallBytes)

	return declared.NotReady(reason, fmt.Sprintf("%s makes no progress: %s", running.Message, cause))
}
