package engine

import "time"

// Observed has what real servers were seen to do, and the documentation does not say (FG 17). The zero value shows none
// of it. Where the evidence is thin, [Readings] has the choice instead.
type Observed struct {
	// FirstConnection is the longest time that a new primary needs to connect to its secondaries. Until then,
	// SET (ROLE = SECONDARY) on a SECONDARY succeeds and does nothing (FG 17.3).
	FirstConnection time.Duration
	// Resynchronization is the time from an effective SET (ROLE = SECONDARY) until the copies receive log (FG 17.3).
	Resynchronization time.Duration
	// OwnRowLags is how long a secondary's own rows still describe a primary that has given up its role (FG 17.2).
	OwnRowLags time.Duration
	// HungConnections is how often the first connections of a new primary hang. LastingHangs is how many of those
	// outlast its own retry, and need a restart of both endpoints (FG 17.4).
	HungConnections, LastingHangs Percent
	// EndpointReconnection is the time that a primary needs to connect after its endpoint was started (FG 17.5).
	EndpointReconnection time.Duration
	// StrandedSecondaries is how often a secondary then gets no log until its own endpoint restarts (FG 17.5).
	StrandedSecondaries Percent
	// SlowReturns is how often a restarted replica is connected for over a minute before it gets log (FG 17.6).
	SlowReturns Percent
	// LatchedReturns is how often a restarted former primary sets the [Latch] if it meets a new primary (FG 17.7).
	LatchedReturns Percent
	// OfflineShownConnected makes a primary show a replica that was taken offline as a connected SECONDARY (FG 17.9).
	OfflineShownConnected bool
	// CatchUpRows gives a restarted replica a row in dm_hadr_automatic_seeding for each copy. IdleCatchUps is how often
	// those stay in CATCHUP for minutes (FG 17.10).
	CatchUpRows  bool
	IdleCatchUps Percent
	// PartialCopies makes a database exist while it is seeded, so that a restart leaves it behind. LostSeedingsListed
	// is how often the primary then still lists the seeding (FG 17.11).
	PartialCopies      bool
	LostSeedingsListed Percent
	// SeedingMemoryMB is what the seeding of gigabytes needs of Config.SpareMemoryMB (FG 17.12).
	SeedingMemoryMB int
	// Reverting is the least time for which a copy with more log than its new primary is REVERTING (FG 17.14).
	Reverting time.Duration
	// PairAwaitsSecondary means that the primary of two replicas cannot stop waiting for a lost secondary, unless it
	// makes that one asynchronous (FG 17.15).
	PairAwaitsSecondary bool
	// SplitFailovers is how often a primary goes on committing after FAILOVER on a secondary. StickyFailovers is how
	// often it otherwise stays PRIMARY, and keeps the databases of its successor closed (FG 17.16).
	SplitFailovers, StickyFailovers Percent
	// Opening is how long the databases of a new primary read ONLINE before they accept queries (FG 17.19).
	Opening time.Duration
}

// Percent is how often something happens, from 0 to 100.
type Percent int

// A start of the process takes between these times until it accepts logins (FG 17.17).
const (
	ShortestStart = 7 * time.Second
	LongestStart  = 18 * time.Second
)

// TypicalObserved returns the published times. No frequency is published but that of LatchedReturns, and no time for
// Reverting or Opening. HungConnections and LastingHangs are fitted to another operator's outages on real servers
// (docs/reference/tested.md), and the rest are estimates.
func TypicalObserved() Observed {
	return Observed{
		FirstConnection:       2500 * time.Millisecond,
		Resynchronization:     3 * time.Second,
		OwnRowLags:            10 * time.Second,
		HungConnections:       60,
		LastingHangs:          50,
		EndpointReconnection:  8 * time.Second,
		StrandedSecondaries:   30,
		SlowReturns:           50,
		LatchedReturns:        67,
		OfflineShownConnected: true,
		CatchUpRows:           true,
		IdleCatchUps:          30,
		PartialCopies:         true,
		LostSeedingsListed:    50,
		SeedingMemoryMB:       2560,
		Reverting:             3 * time.Second,
		PairAwaitsSecondary:   true,
		SplitFailovers:        20,
		StickyFailovers:       25,
		Opening:               500 * time.Millisecond,
	}
}

// AsObserved returns the readings with the choices that belong to [TypicalObserved].
func (r Readings) AsObserved() Readings {
	r.DeathIsSilent = true
	r.BystandersStay = true
	r.BystandersShownConnected = true
	r.ReseatRestartsReturn = true
	r.LatchSticks = true

	return r
}

// happens draws whether something happens this time. What never does uses up no random number.
func (in *Instance) happens(often Percent) bool {
	return often > 0 && Percent(in.random.next()%100) < often
}
