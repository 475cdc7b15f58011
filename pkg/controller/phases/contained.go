package phases

import (
	"fmt"
	"regexp"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// tagBefore2022 matches Microsoft's tags. The version of any other image is checked when its servers respond.
var tagBefore2022 = regexp.MustCompile(`:(2017|2019)-[^/]*$`)

// whyNoContainedGroups returns why the image has no contained groups, or "".
func whyNoContainedGroups(group *v1alpha1.SQLServerAvailabilityGroup) string {
	if tag := tagBefore2022.FindStringSubmatch(group.Spec.Image); tag != nil && group.Spec.Contained {
		return "spec.image is SQL Server " + tag[1] +
			", and a contained group needs SQL Server 2022 or later. Change spec.image"
	}

	return ""
}

// reportListedSystemDatabases reports each entry of spec.databases that names a system database of a contained group.
func reportListedSystemDatabases(group *v1alpha1.SQLServerAvailabilityGroup, sc *scope.Scope) {
	for _, database := range group.Spec.Databases {
		if ag.Contained(group.Contained()).IsSystemDatabase(database.Name) {
			sc.AddProblem(scope.NewProblem(v1alpha1.ReasonInvalidSpec,
				fmt.Sprintf(
					"spec.databases lists %s, a system database that the contained group has by itself", database.Name),
				advice.Do("Remove the entry", sc.EditCommand())))
		}
	}
}
