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
	// From earlyPercent on, a volume is also expanded if it is full within lead: the time that a slow CSI
	// driver may need.
	earlyPercent      = 50
	expansionLeadTime = 10 * time.Minute
	// An expansion leaves the volume targetUsedShare full. It multiplies the size by minFactor to maxFactor: clouds allow
	// few changes a day, and none can be undone.
	targetUsedShare      = 0.65
	minFactor, maxFactor = 1.2, 2

	gib = 1 << 30
)

// Wanted returns the size that all PVCs of one kind need. Without a maxSize, that is the size in the spec. It ignores
// the volumes of other kinds.
func Wanted(spec v1alpha1.Volume, volumes []Volume) resource.Quantity {
	if spec.MaxSize == nil {
		return spec.Size
	}

	var largest int64
	same := slices.DeleteFunc(slices.Clone(volumes), func(v Volume) bool {
		return v.Spec.Kind != spec.Kind || v.Claim.DeletionTimestamp != nil
	})
	for _, v := range same {
		largest = max(largest, v.requestedBytes())
	}

	size := largest
	for _, v := range same {
		// A volume that is behind the others catches up first. Expansions of other volumes do not delay this one,
		// because that of a replica which is down may never end.
		if v.requestedBytes() == largest && v.needsExpansion() {
			size = max(size, v.nextSize())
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
	if v.Use == nil || v.isExpanding() || v.sharesFileSystem() || v.isUndersized() {
		return false
	}

	return max(v.Needed, v.Use.AwaitedBytes) > v.Use.TotalBytes ||
		v.Use.Percent() >= highPercent ||
		(v.Use.Percent() >= earlyPercent && isFullWithin(*v.Use, expansionLeadTime))
}

// nextSize returns the size after one expansion. It leaves room beside a backup, whose file would otherwise start the next
// one. A restore knows its size, so it gets all of it at once.
func (v Volume) nextSize() int64 {
	size := float64(v.sizeBytes())
	need := float64(v.Use.UsedBytes) + v.Use.BytesPerSecond*expansionLeadTime.Seconds()
	step := min(max(need/targetUsedShare, float64(v.Needed)*100/lowPercent, size*minFactor), size*maxFactor)

	return roundUpToGiB(max(step, float64(v.Use.AwaitedBytes)*100/lowPercent))
}

func isFullWithin(u ag.VolumeUse, d time.Duration) bool {
	left, known := u.FullIn()
	return known && left < d
}

func roundUpToGiB(bytes float64) int64 { return int64(math.Ceil(bytes/gib)) * gib }

// Recheck returns how soon a server should be asked for its measurements again, or 0 if it has none. grows is true if
// one of its volumes has a maxSize.
func Recheck(m ag.ManagerStatus, grows bool) time.Duration {
	var again time.Duration
	for _, u := range m.Volumes {
		switch {
		case isFullWithin(u, 3*expansionLeadTime):
			return 5 * time.Second
		case grows || u.Percent() >= lowPercent:
			again = 15 * time.Second
		case again == 0:
			again = time.Minute
		}
	}

	return again
}
