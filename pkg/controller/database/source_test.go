package database

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestReplace_NamesItsOwnFieldInAnErrorAboutATime(t *testing.T) {
	t.Parallel()
	db := &v1alpha1.SQLServerDatabase{}
	db.Status.Replacement = &v1alpha1.DatabaseReplacementStatus{Request: v1alpha1.ReplaceRequest{PointInTime: "noon"}}

	_, err := buildReplaceTask(db)
	if err == nil || !strings.HasPrefix(err.Error(), "replace.pointInTime ") {
		t.Errorf("got %v, want an error about replace.pointInTime", err)
	}
}
