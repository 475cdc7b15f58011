package disks

import (
	"math"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// highPercent starts an expansion and raises StoragePressure, which ends below lowPercent.
	highPercent, lowPercent = 85, 80
	// From earlyPercent on, a volume is also expanded if it would be full within expansionLeadTime, which is the time
	// that a slow CSI driver may need.
	earlyPercent      = 50
	expansionLeadTime = 10 * time.Minute
	// targetUsedShare is how full an expansion aims to leave the volume.
	targetUsedShare = 0.65
	// An expansion multiplies the size by a factor between minFactor and maxFactor. Clouds allow few changes a day, so
	// a step must not be small, and none can be undone, so it must not be large.
	minFactor, maxFactor = 1.2, 2

	gib = 1 << 30
)

// WantedSize returns the size that the PVCs of one kind, such as data, need on all replicas. Without a maxSize, that is
// the size in the spec. With one, it is the largest size requested so far, plus one expansion if a volume needs it, but
// at most maxSize.
func WantedSize(spec v1alpha1.Volume, volumes []Volume) resource.Quantity {
	if spec.MaxSize == nil {
		return spec.Size
	}

	var largest int64
	sameKind := slices.DeleteFunc(slices.Clone(volumes), func(volume Volume) bool {
		return volume.Spec.Kind != spec.Kind || volume.Claim.DeletionTimestamp != nil
	})
	for _, volume := range sameKind {
		largest = max(largest, volume.requestedBytes())
	}

	size := largest
	for _, volume := range sameKind {
		// A volume that is behind the others catches up first. Expansions of other volumes do not delay this one,
		// because the expansion for a replica that is down may never end.
		if volume.requestedBytes() == largest && volume.needsExpansion() {
			size = max(size, volume.nextSize())
		}
	}

	size = min(size, spec.MaxSize.Value())
	if size <= spec.Size.Value() {
		return spec.Size
	}

	return *resource.NewQuantity(size, resource.BinarySI)
}

// needsExpansion reports whether the volume needs an expansion now, and would gain from it.
func (v Volume) needsExpansion() bool {
	if v.Use == nil || v.isExpanding() {
		return false
	}

	// A larger PVC does not help if the size of the file system does not follow it.
	if v.sharesFileSystem() || v.isUndersized() {
		return false
	}

	workAwaitsSpace := max(v.BytesNeededByBackup, v.Use.AwaitedBytes) > v.Use.TotalBytes
	almostFull := v.Use.Percent() >= highPercent
	fillsFast := v.Use.Percent() >= earlyPercent && isFullWithin(*v.Use, expansionLeadTime)

	return workAwaitsSpace || almostFull || fillsFast
}

// nextSize returns the size of the volume after one expansion, in bytes. The expansion makes room for the expected
// growth, and for a backup or a restore that waits for space.
func (v Volume) nextSize() int64 {
	size := float64(v.sizeBytes())
	expectedUse := float64(v.Use.UsedBytes) + v.Use.BytesPerSecond*expansionLeadTime.Seconds()
	forGrowth := expectedUse / targetUsedShare
	// A backup gets room to spare, because its file would otherwise start the next expansion.
	forBackup := float64(v.BytesNeededByBackup) * 100 / lowPercent
	limited := min(max(forGrowth, forBackup, size*minFactor), size*maxFactor)

	// A restore knows its size, so it gets all of it at once, even beyond maxFactor.
	forRestore := float64(v.Use.AwaitedBytes) * 100 / lowPercent

	return roundUpToGiB(max(limited, forRestore))
}

func isFullWithin(use ag.VolumeUse, limit time.Duration) bool {
	left, known := use.FullIn()
	return known && left < limit
}

func roundUpToGiB(bytes float64) int64 { return int64(math.Ceil(bytes/gib)) * gib }

// RecheckInterval returns how soon to read the use of a server's volumes again: the closer a volume is to full, the
// sooner. It returns 0 if the instance manager has measured no volume.
func RecheckInterval(manager ag.ManagerStatus, growsAutomatically bool) time.Duration {
	const (
		soon            = 3 * expansionLeadTime
		urgentInterval  = 5 * time.Second
		closeInterval   = 15 * time.Second
		routineInterval = time.Minute
	)

	var interval time.Duration
	for _, use := range manager.Volumes {
		switch {
		case isFullWithin(use, soon):
			return urgentInterval
		case growsAutomatically || use.Percent() >= lowPercent:
			interval = closeInterval
		case interval == 0:
			interval = routineInterval
		}
	}

	return interval
}
