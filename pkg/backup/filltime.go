package backup

import "time"

// slowDiskRate is the speed, in bytes a second, below which a disk counts as stuck.
const slowDiskRate = 20_000_000

// FillTime returns how long a slow disk takes to fill files of a size with zeros. A restore shows no progress
// meanwhile, so each limit on the time without progress must add this time.
func FillTime(bytes int64) time.Duration {
	return time.Duration(bytes/slowDiskRate) * time.Second
}
