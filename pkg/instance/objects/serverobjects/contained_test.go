//go:build linux

package serverobjects

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
)

func TestAContainedGroupGetsNoCaptureJobsOutside(t *testing.T) {
	t.Parallel()
	jc := jobCopier{Server: &local.Server{Config: config.Config{Contained: true}}}
	// Without a session, any statement panics.
	if err := jc.setUpChangeCapture(t.Context(), nil, serverJobs{capturedDatabases: []string{"orders"}}); err != nil {
		t.Error(err)
	}
}
