package ignoredsettings

import (
	"fmt"
	"strings"
)

// checkCollation reports servers whose collation differs from the spec. SQL Server reads MSSQL_COLLATION only when it
// creates its system databases.
func checkCollation(r Running) []string {
	want := ""
	for _, e := range r.Server.Spec.AdditionalEnvVars {
		if e.Name == "MSSQL_COLLATION" {
			want = e.Value
		}
	}

	var others []string
	for _, replica := range r.Server.Replicas {
		if has := r.Collations[replica]; has != "" && !strings.EqualFold(has, want) {
			others = append(others, replica+" has "+has)
		}
	}

	if want == "" || len(others) == 0 {
		return nil
	}

	return []string{
		fmt.Sprintf("MSSQL_COLLATION in additionalEnvVars is %s, but %s. "+
			"The variable applies only to the first start on an empty volume, so a server on a new volume "+
			"would get another collation: restore the earlier value, or move the databases to new servers",
			want, strings.Join(others, ", ")),
	}
}
