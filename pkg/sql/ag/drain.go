package ag

import (
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// DrainSighting is what this process knows of a primary whose node is being drained.
type DrainSighting struct {
	Replica string `json:"replica"`
	// Since is when the drain was first seen, or when the last switchover for it was started.
	Since time.Duration `json:"since"`
	// Attempts counts the switchovers that were started because of this drain.
	Attempts int `json:"attempts,omitempty"`
}

// IsTaskRunning reports whether the step's task was still running when it was last polled. That state is
// stored as a prefix of LastError.
func (s SetupStep) IsTaskRunning() bool { return strings.HasPrefix(s.LastError, advice.UnderWay) }
