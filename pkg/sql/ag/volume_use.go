package ag

import "time"

// VolumeUse is one measurement of the file system of a volume.
type VolumeUse struct {
	// Kind is data, log, tempdb or backup.
	Kind string `json:"kind"`
	// TotalBytes is the size of the file system. It includes blocks that are reserved, and so neither
	// used nor available.
	TotalBytes     int64 `json:"totalBytes"`
	UsedBytes      int64 `json:"usedBytes"`
	AvailableBytes int64 `json:"availableBytes"`
	// BytesPerSecond is how fast the volume fills, without backups that wait for their upload. Zero means that no
	// steady growth was seen, which is also so just after a start.
	BytesPerSecond float64 `json:"bytesPerSecond,omitempty"`
	// Ago is the age of the measurement.
	Ago time.Duration `json:"ago,omitempty"`
	// HeldLogBytes is the transaction log on this volume that cannot be truncated until other replicas have it.
	HeldLogBytes int64 `json:"heldLogBytes,omitempty"`
	// AwaitedBytes is the TotalBytes that a restore waits for, or zero.
	AwaitedBytes int64 `json:"awaitedBytes,omitempty"`
}

// SizeBytes returns how much the server can use in total.
func (u VolumeUse) SizeBytes() int64 { return u.UsedBytes + u.AvailableBytes }

// Percent returns the used part of SizeBytes, as df computes it. At 100, nothing can be written.
func (u VolumeUse) Percent() float64 {
	return 100 * float64(u.UsedBytes) / float64(max(u.SizeBytes(), 1))
}

// Full reports whether a database file may be unable to grow. Files grow in steps, by default of 64 MB, so the last
// blocks are rarely used.
func (u VolumeUse) Full() bool {
	const growthStep = 64 << 20
	return u.Percent() >= 99 || (u.Percent() >= 90 && u.AvailableBytes < growthStep)
}

// FullIn returns the time from now until the volume is full at its current rate. It returns false if the volume is not
// filling, or would take more than a year.
func (u VolumeUse) FullIn() (time.Duration, bool) {
	const year = 365 * 24 * time.Hour
	if u.BytesPerSecond <= 0 || float64(u.AvailableBytes) > u.BytesPerSecond*year.Seconds() {
		return 0, false
	}

	fromMeasurement := time.Duration(float64(u.AvailableBytes) / u.BytesPerSecond * float64(time.Second))

	return max(fromMeasurement-u.Ago, 0), true // Ago is the age of the measurement.
}
