package change

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
)

// CheckAwake returns a Refused error if the loaded group or instance is hibernated.
func (c *Call) CheckAwake() error { return RefuseIfHibernated(c.View, c.Factory.Program()) }

// RefuseIfHibernated returns a Refused error if a hibernation is stopping the servers or has stopped them. A
// hibernation that still waits refuses nothing, because a verb may be what removes its obstacle.
func RefuseIfHibernated(view server.View, program cmdline.Program) error {
	if !running.Hibernated(view) {
		return nil
	}

	name := view.Meta().Name

	return exit.Errorf(exit.Refused, "wake it first: "+program.Command("wake", name),
		"%s is hibernated, and this needs a running server", name)
}
