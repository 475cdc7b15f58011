package backup

import "time"

// slowDiskRate is the speed, in bytes a second, below which a disk counts as stuck.
const slowDiskRate = 20_000_000

// FillTime returns how long a slow disk takes to fill the given number of bytes with zeros. A restore shows no progress
// while SQL Server fills its files, so a timeout for a stalled restore must add this time.
func FillTime(bytes int64) time.Duration {
	return time.Duration(bytes/slowDiskRate) * time.Second
}
