package conditions

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// firstFullVolume names the first full volume of a replica.
func firstFullVolume(replica string, data *v1alpha1.VolumeStatus, others []v1alpha1.NamedVolumeStatus) cause {
	const fullPercent = 100

	all := others
	if data != nil {
		all = append([]v1alpha1.NamedVolumeStatus{{Name: v1alpha1.VolumeData, VolumeStatus: *data}}, others...)
	}

	for _, v := range all {
		if v.UsedPercent != nil && *v.UsedPercent == fullPercent {
			return cause{
				reason:  v1alpha1.ReasonVolumeFull,
				message: fmt.Sprintf("the %s volume of %s is full", v.Name, replica),
			}
		}
	}

	return cause{}
}

// fullVolumeForWrites names the first full volume among those that a commit needs, which are all but the backup volume.
func fullVolumeForWrites(replica string, data *v1alpha1.VolumeStatus, others []v1alpha1.NamedVolumeStatus) cause {
	return firstFullVolume(replica, data,
		slices.DeleteFunc(slices.Clone(others), func(v v1alpha1.NamedVolumeStatus) bool {
			return v.Name == v1alpha1.VolumeBackup
		}))
}

// markReadyUnknownIfFull turns Ready from True to Unknown because of a full volume: writes succeed only while the
// files have room inside. Each pass has set Ready from Available before, so the time of the transition
// comes from the stored conditions.
func markReadyUnknownIfFull(list, before conditions, full cause, now time.Time) {
	ready := meta.FindStatusCondition(list, v1alpha1.ConditionReady)
	if !full.isSet() || ready == nil || ready.Status != metav1.ConditionTrue {
		return
	}

	ready.Status = metav1.ConditionUnknown
	ready.Reason = full.reason

	ready.Message = "writes may fail: " + full.message
	ready.LastTransitionTime = metav1.NewTime(now)
	if was := meta.FindStatusCondition(before, v1alpha1.ConditionReady); was != nil && was.Status == ready.Status {
		ready.LastTransitionTime = was.LastTransitionTime
	}
}
