package disks

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	percentStep = 5
	// percentSlack is how far the use must fall below the percentage in the status before that is lowered.
	percentSlack = 2
)

// ShowUse sets the use and the forecast in status. It keeps the values of before, which may be nil, while
// they are close enough, so that a measurement rarely causes a write. A volume that is not measured keeps
// its last use until its size changes.
func ShowUse(status, before *v1alpha1.VolumeStatus, use *ag.VolumeUse, now time.Time) {
	if before == nil || before.Capacity != status.Capacity {
		before = &v1alpha1.VolumeStatus{}
	}

	if use == nil {
		status.UsedPercent = before.UsedPercent
		return
	}

	status.UsedPercent = ptr.To(shownPercent(*use, ptr.Deref(before.UsedPercent, 0)))
	if left, known := use.FullIn(); known && *status.UsedPercent >= highPercent && *status.UsedPercent < 100 {
		status.FullAt = shownTime(now, left, before.FullAt)
	}
}

// shownPercent returns the use, rounded down to percentStep. It keeps the previous value while the use is only slightly
// below that, so that a use near a step does not write the status again and again.
func shownPercent(use ag.VolumeUse, before int32) int32 {
	percent := use.Percent()
	shown := int32(percent) / percentStep * percentStep
	switch {
	case use.Full():
		return 100
	case shown < before && percent >= float64(before-percentSlack):
		return before
	}

	return shown
}

// shownTime returns when the volume will be full, rounded more the further away that is. It keeps the previous time
// if that is off by no more than an eighth of the time left, or by ten seconds.
func shownTime(now time.Time, left time.Duration, before *metav1.Time) *metav1.Time {
	at := now.Add(left)
	if before != nil && at.Sub(before.Time).Abs() <= max(left/8, 10*time.Second) {
		return before
	}

	unit := time.Second
	switch {
	case left > 24*time.Hour:
		unit = time.Hour
	case left > 20*time.Minute:
		unit = time.Minute
	}

	return ptr.To(metav1.NewTime(at.Round(unit)))
}
