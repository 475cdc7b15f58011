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
	stored := meta.FindStatusCondition(before, v1alpha1.ConditionImageReady)

	pullStillFails := stored != nil && image.Reason == v1alpha1.ReasonImagePullFailed && stored.Reason == image.Reason
	if pullStillFails && stored.ObservedGeneration == sc.Resource.GetGeneration() {
		image.Message = stored.Message
	}

	verdicts[v1alpha1.ConditionImageReady] = Verdict{status: image.Status, reason: image.Reason, message: image.Message}
	if !image.BlocksRollout() || len(sc.Outdated) > 0 {
		return
	}

	if image.Status == metav1.ConditionUnknown { // the image is still being checked
		verdicts[v1alpha1.ConditionRollingChange] = trueVerdict(v1alpha1.ReasonRolloutInProgress, image.Message)
	} else {
		verdicts[v1alpha1.ConditionRollingChange] = trueVerdict(v1alpha1.ReasonRolloutWaits, image.Message)
	}
}

// fillVersion adds a replica's version to its status, and says if the replica is upgrading or is too old
// for the primary.
func fillVersion(status *v1alpha1.ReplicaStatus, f GroupFacts, replica *ag.Replica) {
	if f.Scope.StoresImage() {
		status.Version = images.VersionOf(replica)
	}

	if replica.Local.Err != nil && replica.Local.Err.Has(ag.MsgUpgradeScripts) {
		status.State = "upgrading"
		return
	}

	if status.Message != "" || replica.Mode == ag.ModeConfigurationOnly {
		return
	}

	primary := f.Report.Snapshot.Find(f.Holder())
	if primary.Upgrades(replica) && primary.Local.Role == ag.RolePrimary {
		status.Message = "it runs " + ag.ProductName(replica.Local.Version) +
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
