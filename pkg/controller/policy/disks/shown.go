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

// ShowUse writes into status how full a volume is and, if it is almost full, when it will be full. The stored values
// stay while they are close enough, so that a measurement rarely causes a write. stored may be nil, and use is nil if
// the volume was not measured.
func ShowUse(status, stored *v1alpha1.VolumeStatus, use *ag.VolumeUse, now time.Time) {
	if stored == nil || stored.Capacity != status.Capacity {
		stored = &v1alpha1.VolumeStatus{} // values from before a change of the size do not apply
	}

	if use == nil {
		status.UsedPercent = stored.UsedPercent
		return
	}

	status.UsedPercent = ptr.To(shownPercent(*use, ptr.Deref(stored.UsedPercent, 0)))
	if timeLeft, known := use.FullIn(); known && *status.UsedPercent >= highPercent && *status.UsedPercent < 100 {
		status.FullAt = shownFullAt(now, timeLeft, stored.FullAt)
	}
}

// shownPercent returns the use, rounded down to percentStep. It keeps the previous value while the use is only slightly
// below that, so that a use near a step does not write the status again and again.
func shownPercent(use ag.VolumeUse, storedPercent int32) int32 {
	percent := use.Percent()
	shown := int32(percent) / percentStep * percentStep
	switch {
	case use.Full():
		return 100
	case shown < storedPercent && percent >= float64(storedPercent-percentSlack):
		return storedPercent
	}

	return shown
}

// shownFullAt returns when the volume will be full, rounded more the further away that is. It keeps the previous time
// if that is off by no more than an eighth of the time left, or by ten seconds.
func shownFullAt(now time.Time, timeLeft time.Duration, storedFullAt *metav1.Time) *metav1.Time {
	fullAt := now.Add(timeLeft)
	if storedFullAt != nil && fullAt.Sub(storedFullAt.Time).Abs() <= max(timeLeft/8, 10*time.Second) {
		return storedFullAt
	}

	unit := time.Second
	switch {
	case timeLeft > 24*time.Hour:
		unit = time.Hour
	case timeLeft > 20*time.Minute:
		unit = time.Minute
	}

	return ptr.To(metav1.NewTime(fullAt.Round(unit)))
}
