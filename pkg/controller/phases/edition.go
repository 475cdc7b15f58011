package phases

import (
	"context"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// alternativesToGroup says what survives the loss of a node or a disk in an edition without groups.
func alternativesToGroup(g *v1alpha1.SQLServerAvailabilityGroup) string {
	edition := string(g.Spec.Edition)
	image := g.Spec.Image

	return "Create it with edition Enterprise, EnterpriseCore or Developer. " +
		"Or delete it, and create an instance that moves to another node when its own is lost: " +
		advice.For(g.Namespace, g.Name).CreateMoving(edition, image) +
		"\nAgainst the loss of its disk, turn on its backups and add a standby: " +
		advice.For(g.Namespace,
			advice.StandbyName(g.Name)).CreateStandby(edition, image, g.Name, v1alpha1.RecoverySecretName(g.Name))
}

// maxGroupNameLength is the longest group name that SQL Server accepts outside Windows (Msg 19544). With a longer name,
// builds of 2022 before CU23 fail with an assertion instead of an error.
const maxGroupNameLength = 64

// whyGroupIsImpossible returns why SQL Server cannot create the group, and the remedy. It returns "" if SQL Server can.
func whyGroupIsImpossible(g *v1alpha1.SQLServerAvailabilityGroup) string {
	if e := ag.EditionOf(string(g.Spec.Edition), ""); !e.HasGroups() {
		return e.WhyNoGroups() + ". " + alternativesToGroup(g)
	}

	if n := len(g.TSQLName()); n > maxGroupNameLength {
		return fmt.Sprintf("agName has %d characters, and SQL Server allows %d. Create the group with a shorter name",
			n, maxGroupNameLength)
	}

	return whyNoContainedGroups(g)
}

// refuseImpossibleGroup refuses a new group that SQL Server cannot create. A group that already has a PVC, perhaps from an
// earlier resource of the same name, is not refused.
func (s *Runner) refuseImpossibleGroup(ctx context.Context, g *v1alpha1.SQLServerAvailabilityGroup, sc *scope.Scope) error {
	why := whyGroupIsImpossible(g)
	if why == "" || g.Status.InitializationComplete {
		return nil
	}

	for _, replica := range sc.Server.Replicas {
		claim, err := s.readDataClaim(ctx, g.Namespace, replica)
		if err != nil || claim != nil {
			return err
		}
	}

	sc.Refuse(v1alpha1.ReasonInvalidSpec, why)

	return nil
}
