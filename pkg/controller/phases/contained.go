package phases

import (
	"fmt"
	"regexp"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// tagBefore2022 matches Microsoft's tags. The version of any other image is checked when its servers respond.
var tagBefore2022 = regexp.MustCompile(`:(2017|2019)-[^/]*$`)

// whyNoContainedGroups returns why the image has no contained groups, or "".
func whyNoContainedGroups(g *v1alpha1.SQLServerAvailabilityGroup) string {
	if tag := tagBefore2022.FindStringSubmatch(g.Spec.Image); tag != nil && g.Spec.Contained {
		return "spec.image is SQL Server " + tag[1] +
			", and a contained group needs SQL Server 2022 or later. Change spec.image"
	}

	return ""
}

// checkContained names the system databases in spec.databases.
func checkContained(g *v1alpha1.SQLServerAvailabilityGroup, sc *scope.Scope) {
	for _, d := range g.Spec.Databases {
		if ag.Contained(g.Contained()).System(d.Name) {
			sc.AddProblem(scope.Problem{
				Reason: v1alpha1.ReasonInvalidSpec,
				Message: fmt.Sprintf(
					"spec.databases lists %s, a system database that the contained group has by itself. "+
						"Remove the entry",
					d.Name),
			})
		}
	}
}
