// Package login is `kubectl mssql login`: it lists and adds the logins of applications as SQLServerLogin objects, and
// imports logins from another server with T-SQL.
//
// Begin with New, which lists the subcommands.
package login

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/complete"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// New returns the login command with its subcommands.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	return declared.New("login", "List the logins of applications, add one, or import some",
		listCommand.Command(f, s), newAdd(f, s), newImport(f, s))
}

// newAdd returns the command `login add`.
func newAdd(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &addOptions{Call: change.Call{Factory: f, Streams: s, Verb: "login add"}}
	cmd := &cobra.Command{
		Use:   "add NAME LOGIN",
		Short: "Add a login for an application, or give one more databases and rights",
		Long: `Add a login for an application, with a random password. A name like DOMAIN\name gets a Windows login instead (preview).

The login gets an object of the kind SQLServerLogin, unless it has one. The operator creates the login on every replica,
its users in the databases, and a Secret with everything that the application needs to connect. For a login that has an
object, the databases, roles and grants are added to those that it has.`,
		Example: fmt.Sprintf(`  %[1]s login add demo web --database orders --role db_datareader --role db_datawriter

  # Own one database, and read another
  %[1]s login add demo bill --role billing:db_owner --role orders:db_datareader

  # Run all procedures, and read the schema app
  %[1]s login add demo web --database orders --grant EXECUTE --grant SELECT:app

  # For Git
  %[1]s login add demo web --database orders --role db_owner --dry-run=client -o yaml`, f.Name()),
		Args: arguments.Between(2, 2, "group or instance, login"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			o.login = args[1]

			return o.Run(cmd.Context())
		},
	}
	cmd.Flags().StringArrayVar(&o.databases, "database", nil, "Database that the login may use; repeat it for more")
	cmd.Flags().StringArray("role", nil,
		"ROLE in each of these databases, such as db_datareader, or DATABASE:ROLE in one; repeat it for more")
	complete.Flag(cmd, "role", "db_datareader", "db_datawriter", "db_ddladmin", "db_owner", "db_accessadmin",
		"db_securityadmin",
		"db_backupoperator", "db_denydatareader", "db_denydatawriter")
	cmd.Flags().StringArray("grant", nil,
		"PERMISSION or PERMISSION:SCHEMA in each of these databases; repeat it for more. Permissions: "+
			strings.Join(ag.DeclarablePermissions, ", "))
	complete.Flag(cmd, "grant", ag.DeclarablePermissions...)
	o.roles = newRightsFlag(cmd.Flags().Lookup("role"), &o.databases)
	o.grants = newRightsFlag(cmd.Flags().Lookup("grant"), &o.databases)
	o.AddTo(cmd, 5*time.Minute)

	return cmd
}
