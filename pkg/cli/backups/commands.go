package backups

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
)

// SetUpCommand returns the command that turns on the backups of a server, with placeholders.
func SetUpCommand(self cmdline.Program, name string) string {
	return self.Command("backup configure", name, "--backup-store", "s3://BUCKET/PREFIX", "--backup-secret", "SECRET")
}

// RestoreCommand returns the command that restores a database to a moment, which it names with its offset. Unless the
// further flags have --replace, the command changes no existing database.
func RestoreCommand(self cmdline.Program, server, database string, at time.Time, flags ...string) string {
	return self.Command("restore", append([]string{server, "--database", database, "--at", Exact(at)}, flags...)...)
}

// ListCommand returns the command that lists one archive of a store without a cluster, or all of them if
// archive is empty.
func ListCommand(self cmdline.Program, s *v1alpha1.StoreSpec, archive string) string {
	args := Arguments(s)
	if archive != "" {
		args = append(args, archive)
	}

	return cmdline.Program{Name: self.Name}.Command("backup list", args...)
}
