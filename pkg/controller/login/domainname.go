package login

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// domainNameWarnings warns of a Windows login that names its domain as DNS does. SQL Server on Linux may create such
// a login, but supports only the short name.
func domainNameWarnings(login *v1alpha1.SQLServerLogin) []string {
	domain, _, _ := strings.Cut(login.LoginName(), `\`)
	if !login.IsWindows() || !strings.Contains(domain, ".") {
		return nil
	}

	return []string{fmt.Sprintf("login %s may not work, because SQL Server on Linux supports only the short name "+
		"of a domain. Create the login again with the short name in place of %s", login.LoginName(), domain)}
}
