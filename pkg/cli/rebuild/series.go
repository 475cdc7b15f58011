package rebuild

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
)

// Series rebuilds replicas under one plan, which the caller has shown and the user has confirmed. It asks nothing, and
// refuses every loss for which a single rebuild would ask.
type Series struct {
	Call *change.Call
	// Replaces reports whether the PVC of a tempdb or backup volume is replaced too.
	Replaces func(*corev1.PersistentVolumeClaim) bool
	// AcceptsNoSuccessor is true if the user has accepted that no replica can take over during a rebuild.
	AcceptsNoSuccessor bool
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

// MayLoseBackups reports whether backups may still wait for their upload on a volume that the rebuild would delete.
func (s *Series) MayLoseBackups(ctx context.Context, target string) (bool, error) {
	r := s.rebuilderOf(target)

	var err error
	if r.oldVolumes, err = r.readVolumes(ctx); err != nil {
		return false, err
	}

	return r.describeLostBackups(ctx) != "", nil
}

func (s *Series) rebuilderOf(target string) *rebuilder {
	return &rebuilder{Call: s.Call, Target: target, series: s}
}

// InProgress returns the replica whose rebuild has begun and still holds its fence, or "".
func InProgress(group *v1alpha1.SQLServerAvailabilityGroup) string {
	fences, _ := v1alpha1.ParseFenced(group.Annotations[v1alpha1.AnnotationFenced]) // A rebuild reports the error.
	for i := range fences {
		if _, isOfRebuild := claimUIDOfFence(&fences[i]); isOfRebuild {
			return fences[i].Replica
		}
	}

	return ""
}

// LeavesNoSuccessor reports whether no replica could take over from the primary while this secondary is rebuilt.
func LeavesNoSuccessor(group *v1alpha1.SQLServerAvailabilityGroup, target string) bool {
	return len(change.EffectOfFencing(group, target).Synchronized) == 0 ||
		len(change.SuccessorsBesides(group, target)) == 0
}

// confirm asks the user to confirm the plan of one rebuild. In a series it asks nothing, and refuses a loss that the
// plan of the series has not named.
func (r *rebuilder) confirm(plan *change.Plan) error {
	if r.series == nil {
		return r.Ask(plan)
	}

	var why string
	switch {
	case r.whyMayHaveUniqueCommits() != "":
		why = "it may hold commits that no other replica has"
	case r.acceptedCertificateLoss != "":
		why = r.acceptedCertificateLoss
	case plan.Level == change.Loss && !r.series.AcceptsNoSuccessor:
		why = "no replica could take over meanwhile"
	default:
		return nil
	}

	return exit.Errorf(exit.Refused, r.Command("status", r.Name)+" shows every replica",
		"cannot rebuild %s: %s", r.Target, why)
}
