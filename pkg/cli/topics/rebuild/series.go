package rebuild

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// Series rebuilds replicas under one plan, which the caller has shown and the user has confirmed. It asks nothing, and
// refuses every loss for which a single rebuild would ask.
type Series struct {
	Call *change.Call
	// Replaces reports whether the PVC of a tempdb or backup volume is replaced too.
	Replaces func(*corev1.PersistentVolumeClaim) bool
	// AcceptsNoSuccessor is true if the user has accepted that no replica can take over during a rebuild.
	AcceptsNoSuccessor bool
	// CheckStillWanted returns an error if the loaded group has changed so that a rebuild would be in vain.
	CheckStillWanted func() error
	// acceptsUnknownBackupsOn is the replica of which the plan has said that it may have backups, or "".
	acceptsUnknownBackupsOn string
	// acceptedDatabases has, by replica, the databases whose loss the plan has named.
	acceptedDatabases map[string][]string
}

// Rebuild rebuilds one replica of the loaded group, or continues its rebuild, and waits until it is synchronized.
func (s *Series) Rebuild(ctx context.Context, target string, result *change.Result) error {
	return s.rebuilderOf(target).run(ctx, result)
}

// CheckPermissions returns an error if the user may not delete the target's pod and this PVC. It deletes nothing.
func (s *Series) CheckPermissions(ctx context.Context, target string, claim *corev1.PersistentVolumeClaim) error {
	return s.rebuilderOf(target).checkPermissions(ctx, claim)
}

// CheckCertificates returns an error if the target has the last copy of an encryption certificate.
func (s *Series) CheckCertificates(target string) error {
	return s.rebuilderOf(target).refuseLossOfCertificate()
}

// PlanLostDatabases adds to the plan the databases that only these replicas have.
func (s *Series) PlanLostDatabases(plan *change.Plan, targets []string) {
	s.acceptedDatabases = map[string][]string{}

	for _, target := range targets {
		s.acceptedDatabases[target] = s.rebuilderOf(target).onlyCopies()
		s.Call.AddOnlyCopies(plan, target, s.acceptedDatabases[target], "not on its new volume")
	}
}

// CheckRecreatable returns an error if the operator would not recreate the target, which is a working replica.
func (s *Series) CheckRecreatable(target string) error {
	return s.rebuilderOf(target).refuseIfNotRecreated()
}

// MayLoseBackups reports whether backups may still wait for their upload on a volume that the rebuild would delete.
func (s *Series) MayLoseBackups(ctx context.Context, target string) (bool, error) {
	loss, err := s.findLostBackups(ctx, target)

	return loss.description != "", err
}

// CheckAndPlanBackups is for a replica whose rebuild has begun, so that no upload can be awaited. It refuses the loss
// of backups that are not in the store. If it is unknown whether there are any, it adds that risk to the plan.
func (s *Series) CheckAndPlanBackups(ctx context.Context, plan *change.Plan, target string) error {
	loss, err := s.findLostBackups(ctx, target)
	switch {
	case err != nil || loss.description == "":
		return err
	case loss.isCertain:
		return exit.Errorf(exit.Refused, s.rebuilderOf(target).hintToUnfence("nothing was deleted"),
			"cannot rebuild %s: %s", target, loss.description)
	}

	plan.Add("risk", "%s", loss.description)
	plan.Raise(change.Copy)

	s.acceptsUnknownBackupsOn = target

	return nil
}

// findLostBackups returns the backups that are lost with the volumes which the target's rebuild has yet to delete.
func (s *Series) findLostBackups(ctx context.Context, target string) (backupLoss, error) {
	r := s.rebuilderOf(target)

	fence, err := r.findFence(r.Group)
	if err != nil {
		return backupLoss{}, err
	}

	if r.oldVolumes, err = r.readVolumes(ctx); err != nil {
		return backupLoss{}, err
	}

	if fence != nil && r.oldVolumes.areDeletedUnder(fence) {
		return backupLoss{}, nil
	}

	return r.findLostBackups(ctx), nil
}

func (s *Series) rebuilderOf(target string) *rebuilder {
	return &rebuilder{Call: s.Call, Target: target, series: s, acceptedOnlyCopies: s.acceptedDatabases[target]}
}

// InProgress returns the replica whose rebuild has begun and still holds its fence, or "".
func InProgress(group *v1alpha1.SQLServerAvailabilityGroup) string {
	fences := server.Of(group).Fences()
	for i := range fences {
		if _, isOfRebuild := server.ClaimToRebuild(&fences[i]); isOfRebuild {
			return fences[i].Replica
		}
	}

	return ""
}

// LeavesNoSuccessor reports whether no replica could take over from the primary while this secondary is rebuilt.
func LeavesNoSuccessor(group *v1alpha1.SQLServerAvailabilityGroup, target string) bool {
	if len(change.EffectOfFencing(group, target).Synchronized) == 0 {
		return true
	}

	// Once the target is fenced, the status often names no successor, only because the target does not respond.
	return InProgress(group) != target && len(change.SuccessorsBesides(group, target)) == 0
}

// checkSeriesStillWanted returns an error if the rebuild is one of a series that has lost its purpose. Once a PVC is
// being deleted it returns nil, because only the rest of the rebuild brings the replica back.
func (r *rebuilder) checkSeriesStillWanted(claims volumes) error {
	isBeingDeleted := func(c *corev1.PersistentVolumeClaim) bool { return c.DeletionTimestamp != nil }
	if r.series == nil || slices.ContainsFunc(claims, isBeingDeleted) {
		return nil
	}

	return r.series.CheckStillWanted()
}

// checkActiveWhileSeeding returns an error if the rebuild is one of a series, and the group is paused or hibernated. A
// single rebuild has nothing left to do but to watch, so it only warns.
func (r *rebuilder) checkActiveWhileSeeding(progress *change.Progress) error {
	err := CheckStillActive(r.Call)
	if err != nil && r.series == nil {
		progress.Warn("%v", err)
		return nil
	}

	return err
}

// confirm asks the user to confirm the plan of one rebuild. In a series it asks nothing, and refuses a loss that the
// plan of the series has not named.
func (r *rebuilder) confirm(ctx context.Context, plan *change.Plan) error {
	if r.Dry() {
		return r.CheckMayPlan(ctx, plan)
	}

	if r.series == nil {
		return r.Ask(ctx, plan)
	}

	isBackupRiskAccepted := !r.lostBackups.isCertain && r.series.acceptsUnknownBackupsOn == r.Target

	var why string
	switch {
	case r.whyMayHaveUniqueCommits() != "":
		why = "it may hold commits that no other replica has"
	case r.acceptedCertificateLoss != "":
		why = r.acceptedCertificateLoss
	case r.describeUnacceptedCopies() != "":
		why = "only this replica has " + r.describeUnacceptedCopies()
	case r.lostBackups.description != "" && !isBackupRiskAccepted:
		why = r.lostBackups.description
	case plan.Level == change.Loss && !r.series.AcceptsNoSuccessor:
		why = "no replica could take over meanwhile"
	default:
		return r.CheckMayPlan(ctx, plan)
	}

	return exit.Errorf(exit.Refused, r.Command("status", r.Name)+" shows every replica",
		"cannot rebuild %s: %s", r.Target, why)
}
