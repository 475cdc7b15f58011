package rules

import "time"

// seedingPause is how long a seeding that has nearly filled a log is not repeated, unless the log gets more space.
const seedingPause = 6 * time.Hour

// StopsSeeding reports whether the database must not be seeded now. A seeding keeps log backups from
// truncating the log.
// If it has nearly filled the log, StopsSeeding records that, and returns true until the pause is over or the capacity
// of the log has grown by a fifth. A seeding that is about to end may finish.
func (d *Database) StopsSeeding(situation Situation) bool {
	capacity := d.Log.Capacity(situation.Free)

	isSeeding := d.Seeded && !d.SeedingEnds
	logBackupWouldNotHelp := d.Log.Unsaved < d.Log.Used/2
	if isSeeding && d.Log.Percent(situation.Free) >= fullPercent && logBackupWouldNotHelp {
		d.seedingStoppedAt = situation.Now
		d.capacityAtSeedingStop = capacity
	}

	stoppedRecently := situation.Now.Sub(d.seedingStoppedAt).Abs() < seedingPause
	hasMoreSpace := capacity >= d.capacityAtSeedingStop+d.capacityAtSeedingStop/5

	return stoppedRecently && !hasMoreSpace
}
