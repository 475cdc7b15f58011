package managerapi

import (
	"fmt"
	"net/http"
	"strconv"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// levelHeader is on every question: the level of the instance managers that the speaker's release puts into new
// pods. Release 0.1.0 does not send it.
const levelHeader = "Kubectl-Mssql-Manager-Level"

// recordOperatorLevel remembers what the next pods get, by the newest question of the operator: after a return to
// release 0.1.0 its instance managers follow those of later ones.
func (s *Server) recordOperatorLevel(r *http.Request) {
	level, err := strconv.Atoi(r.Header.Get(levelHeader))
	s.nextPodsAreOld.Store(err != nil || ag.Level(level) < ag.LevelTasks)
}

// refuseStepAside refuses a replica that is about to stop. The next manager on its volume would not know that its
// databases were suspended for the stop, and they would stay so until a person resumes them.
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
