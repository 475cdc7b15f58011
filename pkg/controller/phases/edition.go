package phases

import (
	"context"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// alternativesToGroup returns advice for an edition without groups: how to survive the loss of a node or a disk.
func alternativesToGroup(group *v1alpha1.SQLServerAvailabilityGroup) []advice.Step {
	edition := string(group.Spec.Edition)
	image := group.Spec.Image

	createInstance := advice.For(group.Namespace, group.Name).CreateMoving(edition, image)
	createStandby := advice.For(group.Namespace, advice.StandbyName(group.Name)).
		CreateStandby(edition, image, group.Name, group.Spec.Backup.RecoveryKeySecret(group.Name))

	return []advice.Step{
		advice.Do("Create it with edition Standard, Enterprise, EnterpriseCore or Developer", ""),
		advice.Do("Delete it, and create an instance that moves to another node when its own is lost",
			createInstance),
		advice.Do("Against the loss of its disk, turn on its backups and add a standby", createStandby),
	}
}

// maxGroupNameLength is the longest group name that SQL Server accepts outside Windows (Msg 19544). With a longer name,
// builds of 2022 before CU23 fail with an assertion instead of an error.
const maxGroupNameLength = 64

// whyGroupIsImpossible returns why SQL Server cannot create the group, and the remedies. It is "" if SQL Server can.
func whyGroupIsImpossible(group *v1alpha1.SQLServerAvailabilityGroup) (string, []advice.Step) {
	const newestVersion = ""
	if edition := ag.EditionOf(string(group.Spec.Edition), newestVersion); !edition.HasGroups() {
		return edition.WhyNoGroups(), alternativesToGroup(group)
	}

	if length := len(group.TSQLName()); length > maxGroupNameLength {
		return fmt.Sprintf("agName has %d characters, and SQL Server allows %d", length, maxGroupNameLength),
			[]advice.Step{advice.Do("Create the group with a shorter name", "")}
	}

	return whyNoContainedGroups(group), nil
}

// basicLimitProblems returns a problem for each limit of Standard edition that the spec exceeds.
func basicLimitProblems(group *v1alpha1.SQLServerAvailabilityGroup, sc *scope.Scope) (problems []scope.Problem) {
	for _, limit := range server.ExceededBasicLimits(group) {
		problems = append(problems, scope.NewProblem(v1alpha1.ReasonInvalidSpec,
			limit.Sentence,
			advice.Do(limit.InSpec, sc.EditCommand()),
			advice.Do("For more, create a group with edition Enterprise", "")))
	}

	return problems
}

// refuseImpossibleGroup refuses a new group that SQL Server cannot create. A group that already has a PVC, perhaps from
// an earlier resource of the same name, keeps its pods, and only learns of the limits of Standard edition.
func (r *Runner) refuseImpossibleGroup(
	ctx context.Context,
	group *v1alpha1.SQLServerAvailabilityGroup,
	sc *scope.Scope,
) error {
	why, steps := whyGroupIsImpossible(group)
	problems := basicLimitProblems(group, sc)

	if why == "" && len(problems) == 0 {
		return nil
	}

	isNew, err := r.isNewGroup(ctx, group, sc)
	if isNew && why != "" {
		sc.Refuse(v1alpha1.ReasonInvalidSpec, why, steps...)
	}

	for _, problem := range problems {
		problem.BlocksPods = isNew
		sc.AddProblem(problem)
	}

	return err
}

// isNewGroup reports whether the group is known to have neither been created nor got a PVC.
func (r *Runner) isNewGroup(
	ctx context.Context,
	group *v1alpha1.SQLServerAvailabilityGroup,
	sc *scope.Scope,
) (bool, error) {
	if group.Status.InitializationComplete {
		return false, nil
	}

	for _, replica := range sc.Server.Replicas {
		claim, err := r.readDataClaim(ctx, group.Namespace, replica)
		if err != nil || claim != nil {
			return false, err
		}
	}

	return true, nil
}
