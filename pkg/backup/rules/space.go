package rules

import (
	"cmp"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

const (
	// reserveDuration is how long writes can continue when a backup begins to give way.
	reserveDuration = 10 * time.Minute
	// assumedCompressionRatio is the compression that is assumed for a first backup.
	assumedCompressionRatio = 0.4
)

// Reserve is the free space that data backups leave on the volume of the spool, so that the databases
// keep room to write.
func Reserve(total int64, databases []*Database) int64 {
	var rate float64
	for _, d := range databases {
		rate += d.Growth.rate
	}

	return min(min(total/50, 1<<30)+int64(rate*reserveDuration.Seconds()), total/10)
}

// Cost is what a full or differential backup takes. Sizes are in bytes.
type Cost struct {
	// File is its size in the spool.
	File  int64
	Takes time.Duration
	// Log is by how much the log files must be able to grow, because they cannot be truncated meanwhile.
	Log int64
}

// Forecast holds what is known before a data backup. It is a copy, which a worker can read.
type Forecast struct {
	// Least comes from attempts that had to give way.
	Least         Cost
	lastFull      Mark
	log           Log
	logRate       float64
	fallbackBytes int64
}

// Forecast prepares the estimate of a data backup. One that a person has ordered is expected to take no
// more than its pages.
func (d *Database) Forecast(kind chain.Kind, ordered bool) Forecast {
	h := cmp.Or(d.History, &History{})
	f := Forecast{lastFull: h.Full, log: d.Log, fallbackBytes: cmp.Or(h.Full.Raw, d.DataBytes)}
	if kind == chain.Differential {
		f.fallbackBytes = cmp.Or(h.Differential.Raw, f.fallbackBytes/10)
	}

	if !ordered {
		f.Least = d.minCost[kind]
		f.logRate = d.Growth.rate
	}

	return f
}

// Cost estimates a backup that reads so many bytes of pages, zero if that is unknown. Compression and speed are those
// of the last full backup.
func (f Forecast) Cost(pages int64, compressed bool) Cost {
	raw := float64(cmp.Or(pages, f.fallbackBytes))

	ratio := 1.0
	c := Cost{Takes: f.Least.Takes}
	if last := float64(f.lastFull.Raw); last > 0 {
		ratio = min(float64(f.lastFull.Bytes)/last, 1)
		// The time of a much smaller backup says little about the speed.
		c.Takes = max(c.Takes, time.Duration(float64(f.lastFull.Finish.Sub(f.lastFull.Start))*min(raw/last, 2)))
	} else if compressed {
		ratio = assumedCompressionRatio
	}

	held := f.logRate * c.Takes.Seconds() // the backup also contains it
	c.File = max(int64((raw+held)*ratio), f.Least.File)
	if held >= 1 {
		c.Log = max(0, (f.log.Used+int64(held))*100/fullPercent-f.log.Size)
	}

	return c
}

// GaveWay records a data backup that was given up for lack of space. The next one is expected to take a quarter more
// than this one was expected to take, or took.
func (d *Database) GaveWay(kind chain.Kind, expected, took Cost) {
	if d.minCost == nil {
		d.minCost = map[chain.Kind]Cost{}
	}

	d.minCost[kind] = Cost{File: max(expected.File, took.File) * 5 / 4, Takes: max(expected.Takes, took.Takes) * 5 / 4}
}

// LogLacks returns how many bytes the spool lacks for a log backup that waits for space, or has failed for it.
func (d *Database) LogLacks(s Situation) int64 {
	if !d.HasLogs() || (!d.spoolIsFull(s) && d.LogFailure.Reason != ReasonNoSpace) {
		return 0
	}

	return max(0, d.Log.Unsaved+s.SpoolTotal/10-s.SpoolFree)
}

// Crowds reports whether a data backup of so many bytes must leave the spool before the store has it: it is what keeps
// the volume from having its reserve, or a filling log from being backed up.
func Crowds(bytes int64, s Situation, databases []*Database) bool {
	for _, d := range databases {
		if lacks := d.LogLacks(s); lacks > 0 && lacks <= bytes && d.Log.Percent(s.Free) >= fillingPercent {
			return true
		}
	}

	return s.SpoolFree < min(bytes, Reserve(s.SpoolTotal, databases))
}
