package login

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

// rightsFlag is the value of --role or --grant. It notes where each value stands among the flags --database.
type rightsFlag struct {
	pflag.Value
	pflag.SliceValue

	databases *[]string
	// databasesBefore has, for each value, the number of databases to its left on the command line.
	databasesBefore []int
}

// newRightsFlag replaces the value of a flag that takes a list.
func newRightsFlag(flag *pflag.Flag, databases *[]string) *rightsFlag {
	list, _ := flag.Value.(pflag.SliceValue)
	value := &rightsFlag{Value: flag.Value, SliceValue: list, databases: databases}
	flag.Value = value

	return value
}

// Set implements pflag.Value.
func (f *rightsFlag) Set(text string) error {
	f.databasesBefore = append(f.databasesBefore, len(*f.databases))
	return f.Value.Set(text)
}

// checkPlace refuses a right that is meant for each database, if there is none. It also refuses one that stands
// between two databases: it then reads as a right in one of them, but would be given in both.
func (f *rightsFlag) checkPlace(flagName string, index int) error {
	databases, before := *f.databases, f.databasesBefore[index]
	if len(databases) == 0 {
		return exit.Errorf(exit.Usage, "add --database DATABASE",
			"--%[1]s needs --database: %[1]ss belong to databases", flagName)
	}

	hasSeveralDatabases := len(slices.Compact(slices.Clone(databases))) > 1
	if !hasSeveralDatabases || before == 0 || before == len(databases) {
		return nil
	}

	return exit.Errorf(exit.Usage,
		"for rights in one database, use --role DATABASE:ROLE, or run the command for each database; "+
			"for the same rights in all, put every --database first",
		"--%s %s stands between two databases, so it is unclear which it is for", flagName, f.GetSlice()[index])
}

// parseAccess returns the databases of the flags, each with its roles and grants. A database can be listed repeatedly.
func (o *addOptions) parseAccess() ([]v1alpha1.LoginDatabase, error) {
	grants, err := o.parseCommonGrants()
	if err != nil {
		return nil, err
	}

	access := make([]v1alpha1.LoginDatabase, 0, len(o.databases))
	for _, name := range o.databases {
		access = append(access, v1alpha1.LoginDatabase{Name: name, Grants: grants})
	}

	for i, text := range o.roles.GetSlice() {
		database, role, err := parseRole(text)
		if err != nil {
			return nil, err
		}

		if database != "" {
			access = append(access, v1alpha1.LoginDatabase{Name: database, Roles: []string{role}})
			continue
		}

		if err := o.roles.checkPlace("role", i); err != nil {
			return nil, err
		}

		for j := range o.databases {
			access[j].Roles = append(access[j].Roles, role)
		}
	}

	return access, nil
}

// parseCommonGrants returns what --grant gives in each database of --database.
func (o *addOptions) parseCommonGrants() (grants []v1alpha1.DatabaseGrant, err error) {
	for i := range o.grants.GetSlice() {
		if err := o.grants.checkPlace("grant", i); err != nil {
			return nil, err
		}
	}

	permissions, err := parseGrants(o.grants.GetSlice())
	for _, permission := range permissions {
		grants = v1alpha1.AddGrant(grants, v1alpha1.Permission(permission.Name), permission.Schema)
	}

	return grants, err
}

// parseRole reads ROLE or DATABASE:ROLE. The last colon counts, because the name of a database can have one.
func parseRole(text string) (database, role string, err error) {
	colon := strings.LastIndex(text, ":")
	database, role = text[:max(colon, 0)], text[colon+1:]

	// An unset variable in a script must not widen a role to all databases.
	if colon >= 0 && (database == "" || role == "") {
		return "", "", exit.Errorf(exit.Usage, "for example: --role orders:db_datareader",
			"--role takes ROLE or DATABASE:ROLE, not %q", text)
	}

	return database, role, arguments.CheckSQLNames("--role", database, role)
}

// addAccess adds databases with their roles and grants to the access list of a login, and returns the list. What is
// already listed is not repeated.
func addAccess(access, added []v1alpha1.LoginDatabase) []v1alpha1.LoginDatabase {
	for _, database := range added {
		i := slices.IndexFunc(access, func(d v1alpha1.LoginDatabase) bool { return d.Name == database.Name })
		if i < 0 {
			i = len(access)
			access = append(access, v1alpha1.LoginDatabase{Name: database.Name})
		}

		for _, grant := range database.Grants {
			for _, permission := range grant.Permissions {
				access[i].Grants = v1alpha1.AddGrant(access[i].Grants, permission, grant.Schema)
			}
		}

		for _, role := range database.Roles {
			if !slices.Contains(access[i].Roles, role) {
				access[i].Roles = append(access[i].Roles, role)
			}
		}
	}

	return access
}
