package phases

import (
	"context"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// editionLacks is what keeps an edition from having a group such as this operator makes;
// empty when nothing does.
func editionLacks(e v1alpha1.Edition) string {
	switch e {
	case "Standard", "StandardDeveloper":
		return "Standard supports only basic availability groups: two replicas, one database, no readable secondary, no automatic failover without data loss"
	case "Web", "Express":
		return fmt.Sprintf("%s does not support availability groups", e)
	}
	return ""
}

// longestGroupName is what SQL Server takes for a group outside Windows (Msg 19544). Builds of 2022
// before CU23 end with an assertion instead of refusing a longer one.
const longestGroupName = 64

// impossible is why SQL Server cannot have such a group, and what to do; empty when it can.
func impossible(g *v1alpha1.SQLServerAvailabilityGroup) string {
	if lacks := editionLacks(g.Spec.Edition); lacks != "" {
		return lacks + ". Create it with edition Enterprise, EnterpriseCore or Developer, or create a SQLServerInstance"
	}
	if n := len(g.TSQLName()); n > longestGroupName {
		return fmt.Sprintf("agName has %d characters, and SQL Server allows %d. Create the group with a shorter name", n, longestGroupName)
	}
	return ""
}

// checkPossible refuses a new group that SQL Server cannot have. One that has a volume
// already, perhaps of an earlier resource of the same name, goes on as it did.
func (s *Runner) checkPossible(ctx context.Context, g *v1alpha1.SQLServerAvailabilityGroup, sc *scope.Scope) error {
	why := impossible(g)
	if why == "" || g.Status.InitializationComplete {
		return nil
	}
	for _, replica := range sc.Server.Replicas {
		claim, err := s.claimOf(ctx, g.Namespace, replica)
		if err != nil || claim != nil {
			return err
		}
	}
	sc.Refuse(v1alpha1.ReasonInvalidSpec, why)
	return nil
}
