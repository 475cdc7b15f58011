package kubestore

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestSetMemory_KeepsTheReportOfABackupUntilTheNextRequest(t *testing.T) {
	t.Parallel()

	status := &v1alpha1.SQLServerAvailabilityGroupStatus{}
	status.LastRequest = &v1alpha1.LastRequestStatus{ID: "b1", Backup: &v1alpha1.RequestedBackupStatus{}}

	if SetMemory(status, ag.Memory{LastResult: &ag.Result{ID: "b1"}}); status.LastRequest.Backup == nil {
		t.Error("the report is lost")
	}

	if SetMemory(status, ag.Memory{LastResult: &ag.Result{ID: "f1"}}); status.LastRequest.Backup != nil {
		t.Error("the next request has the report")
	}
}
