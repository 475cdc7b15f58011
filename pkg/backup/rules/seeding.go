package rules

import "time"

// seedingPause is how long a seeding that has nearly filled a log is not repeated, unless the log gets more space.
const seedingPause = 6 * time.Hour

// StopsSeeding reports whether seeding the database must stop or pause, to keep its log from filling up. Log backups
// cannot truncate the log during a seeding. When the log is nearly full, StopsSeeding records the time in d. It then
// returns true until seedingPause is over, or the log's capacity has grown by a fifth.
func (d *Database) StopsSeeding(situation Situation) bool {
	capacity := d.Log.Capacity(situation.LogVolumeFree)

	// A seeding that is about to end may finish.
	isSeeding := d.IsBeingSeeded && !d.SeedingEnds
	logBackupWouldNotHelp := d.Log.NotBackedUp < d.Log.Used/2
	if isSeeding && d.Log.Percent(situation.LogVolumeFree) >= fullPercent && logBackupWouldNotHelp {
		d.seedingStoppedAt = situation.Now
		d.capacityAtSeedingStop = capacity
	}

	stoppedRecently := situation.Now.Sub(d.seedingStoppedAt).Abs() < seedingPause
	hasMoreSpace := capacity >= d.capacityAtSeedingStop+d.capacityAtSeedingStop/5

	return stoppedRecently && !hasMoreSpace
}
