package rules

import "time"

// seedingPause is how long a seeding that has nearly filled a log is not repeated with the same room.
const seedingPause = 6 * time.Hour

// StopsSeeding reports whether the database must not be seeded now, and remembers that: a seeding keeps log backups
// from truncating the log. One that is about to end may finish.
func (d *Database) StopsSeeding(s Situation) bool {
	room := d.Log.Capacity(s.Free)
	if d.Seeded && !d.SeedingEnds && d.Log.Percent(s.Free) >= fullPercent && d.Log.Unsaved < d.Log.Used/2 {
		d.seedingStoppedAt = s.Now
		d.capacityAtSeedingStop = room
	}

	return s.Now.Sub(d.seedingStoppedAt).Abs() < seedingPause && room < d.capacityAtSeedingStop+d.capacityAtSeedingStop/5
}
