package connection

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/complete"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/connstr"
)

// Flags choose a string.
type Flags struct {
	Driver, Login string
	ReadOnly      bool
}

// AddTo registers them.
func (f *Flags) AddTo(cmd *cobra.Command) {
	fl := cmd.Flags()
	fl.StringVar(&f.Driver, "for", string(connstr.DotNet),
		"Client that reads the string: dotnet, jdbc, odbc, go, python (SQLAlchemy) or sqlcmd")
	fl.StringVar(&f.Login, "login", "", "Login of the application; needed only where there are several")
	fl.BoolVar(&f.ReadOnly, "read-only", false, "Connect to the readable secondaries")

	words := make([]cobra.Completion, 0, len(connstr.Drivers()))
	for _, d := range connstr.Drivers() {
		words = append(words, string(d))
	}

	complete.Flag(cmd, "for", words...)
}

// Open reads the server that a call names, and finds the way to it and the client that reads the string.
func (f *Flags) Open(ctx context.Context, c *change.Call) (connstr.Driver, Route, error) {
	d, err := connstr.ParseDriver(f.Driver)
	if err != nil {
		return "", Route{}, exit.Errorf(exit.Usage, "", "--for: %w", err)
	}

	if err := c.LoadAny(ctx); err != nil {
		return "", Route{}, err
	}

	r, err := RouteOf(c, f.ReadOnly)

	return d, r, err
}
