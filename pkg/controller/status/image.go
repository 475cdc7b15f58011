package status

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/images"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// fillImage writes status.image, unless the image was not checked in this pass.
func fillImage(sc *scope.Scope, image **v1alpha1.ImageStatus) {
	if next := sc.Image.Image; next.Accepted != "" && sc.StoresImage() {
		*image = &next
	}
}

// addImage adds the verdict for ImageReady. While spec.image is not accepted, its rollout is not complete.
func addImage(verdicts map[string]Verdict, sc *scope.Scope, before []metav1.Condition) {
	image := sc.Image
	if image.Status == "" {
		return
	}

	// The kubelet alternates between two messages while it retries a pull, and only the first has the cause.
	if was := meta.FindStatusCondition(before, v1alpha1.ConditionImageReady); was != nil &&
		image.Reason == v1alpha1.ReasonImagePullFailed &&
		was.Reason == image.Reason &&
		was.ObservedGeneration == sc.Resource.GetGeneration() {
		image.Message = was.Message
	}

	verdicts[v1alpha1.ConditionImageReady] = Verdict{status: image.Status, reason: image.Reason, message: image.Message}
	switch {
	case !image.Holds() || len(sc.Outdated) > 0:
	case image.Status == metav1.ConditionUnknown:
		verdicts[v1alpha1.ConditionRollingChange] = trueVerdict(v1alpha1.ReasonRolloutInProgress, image.Message)
	default:
		verdicts[v1alpha1.ConditionRollingChange] = trueVerdict(v1alpha1.ReasonRolloutWaits, image.Message)
	}
}

// fillVersion adds a replica's version, and what follows from it.
func fillVersion(s *v1alpha1.ReplicaStatus, f GroupFacts, r *ag.Replica) {
	if f.Scope.StoresImage() {
		s.Version = images.VersionOf(r)
	}

	primary := f.Report.Snapshot.Find(f.Holder())
	switch {
	case r.Local.Err != nil && r.Local.Err.Has(ag.MsgUpgradeScripts):
		s.State = "upgrading"
	case s.Message == "" &&
		r.Mode != ag.ModeConfigurationOnly &&
		primary.Upgrades(r) &&
		primary.Local.Role == ag.RolePrimary:
		s.Message = "it runs " + ag.ProductName(r.Local.Version) +
			", and gets no commits from the newer primary until it is upgraded"
	}
}

// blockedWritesWarning warns of a rollout that blocks writes, or returns "".
func blockedWritesWarning(g *v1alpha1.SQLServerAvailabilityGroup) string {
	if !g.NeedsEverySecondary() {
		return ""
	}

	return " (writes are blocked while a synchronous replica restarts, because commits need every secondary; " +
		"one more replica avoids that)"
}
