package tsql

import (
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/parse"
)

// ofInstance names a statement that a session inside a contained group cannot run (FG2 16.3); "" for any other.
func ofInstance(n *parse.Node) string {
	switch n.S.(type) {
	case *parse.CreateGroupStmt, *parse.AlterGroupStmt, *parse.DropGroupStmt, *parse.AlterDatabaseHADRStmt:
		return "A statement about availability groups"
	case *parse.CreateEndpointStmt, *parse.AlterEndpointStmt, *parse.DropEndpointStmt:
		return "A statement about endpoints"
	case *parse.CreateDatabaseStmt, *parse.AlterDatabaseStmt, *parse.DropDatabaseStmt:
		return "CREATE, ALTER or DROP DATABASE"
	case *parse.ReconfigStmt:
		return "RECONFIGURE"
	// a real server keeps them in the group's master
	case *parse.CreateCertStmt, *parse.DropCertStmt, *parse.BackupCertStmt:
		return "In the simulated server, a statement about certificates"
	}

	return ""
}

// refuseInside refuses such a statement if the session is inside.
func (ex *exec) refuseInside(n *parse.Node) error {
	what := ofInstance(n)
	if what == "" {
		return nil
	}

	_, creates := n.S.(*parse.CreateDatabaseStmt)

	return ex.do(func() error {
		if !ex.in.Inside(ex.s.id) || (creates && ex.in.MayCreateInside(ex.s.id)) {
			return nil
		}

		return engine.RefusedInside(what)
	})
}
