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

// recordOperatorLevel notes whether the operator that sent the request is so old that its instance managers know no
// tasks. That is the case after a downgrade to release 0.1.0, which sends no level header. New pods then get such an
// old manager.
func (s *Server) recordOperatorLevel(r *http.Request) {
	level, err := strconv.Atoi(r.Header.Get(levelHeader))
	s.nextPodsAreOld.Store(err != nil || ag.Level(level) < ag.LevelTasks)
}

// refuseStepAside returns the refusal of a replica's request to step aside. It is used when the replica's next pod will
// get an old instance manager. Stepping aside suspends the databases, and that manager would never resume them.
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
