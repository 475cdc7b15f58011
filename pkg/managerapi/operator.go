package managerapi

import (
	"fmt"
	"net/http"
	"strconv"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// levelHeader is sent with every request. It has the level of the instance managers that the caller's release puts into
// new pods. Release 0.1.0 does not send it.
const levelHeader = "Kubectl-Mssql-Manager-Level"

// recordOperatorLevel remembers, from the operator's latest request, which instance manager new pods get. After a
// downgrade to release 0.1.0, that release's instance managers replace those of later releases.
func (s *Server) recordOperatorLevel(r *http.Request) {
	level, err := strconv.Atoi(r.Header.Get(levelHeader))
	s.nextPodsAreOld.Store(err != nil || ag.Level(level) < ag.LevelTasks)
}

// refuseStepAside returns the answer that keeps a stopping replica synchronous when its next pod gets an old instance
// manager. That manager would not know that the databases were suspended for the stop, so they would stay suspended
// until a user resumes them.
func refuseStepAside(replica string) ag.TaskAnswer {
	return ag.TaskAnswer{
		State: ag.TaskRefused,
		Error: &ag.Error{
			Kind: ag.ErrConflict,
			Message: fmt.Sprintf(
				"the operator is older than the instance managers, and the next pod of %s would leave its "+
					"databases suspended",
				replica),
		},
	}
}
