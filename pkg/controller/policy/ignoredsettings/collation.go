package ignoredsettings

import (
	"fmt"
	"strings"
)

// checkCollation reports servers whose collation differs from the spec. SQL Server reads MSSQL_COLLATION only when it
// creates its system databases.
func checkCollation(running Running) []string {
	want := ""
	for _, variable := range running.Server.Spec.AdditionalEnvVars {
		if variable.Name == "MSSQL_COLLATION" {
			want = variable.Value
		}
	}

	var mismatches []string
	for _, replica := range running.Server.Replicas {
		if actual := running.Collations[replica]; actual != "" && !strings.EqualFold(actual, want) {
			mismatches = append(mismatches, replica+" has "+actual)
		}
	}

	if want == "" || len(mismatches) == 0 {
		return nil
	}

	return []string{
		fmt.Sprintf("MSSQL_COLLATION in additionalEnvVars is %s, but %s. "+
			"The variable applies only to the first start on an empty volume, so a server on a new volume "+
			"would get another collation: restore the earlier value, or move the databases to new servers",
			want, strings.Join(mismatches, ", ")),
	}
}
