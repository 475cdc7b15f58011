package group

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// Engine is the failover engine. Step observes one availability group, decides, stores the decision, executes it and
// records the result. The engine keeps its timed observations of a group between steps.
type Engine interface {
	Step(ctx context.Context, key ag.Key) (agops.Report, error)
	// Forget drops the engine's state for the deleted resource with this UID.
	Forget(uid string)
}
