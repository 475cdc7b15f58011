package reasons

// Impact is what a finding costs. A higher one is worse.
type Impact int

const (
	NoImpact Impact = iota
	ChangeWaits
	BackupsAtRisk
	ReplicaOut
	// SpecRefused means that the operator does not carry out a part of the spec.
	SpecRefused
	// Impaired means that something besides the replicas does not work, such as the operator or a sidecar.
	Impaired
	// SlowCommits means that commits succeed, and take seconds.
	SlowCommits
	NoFailover
	DatabaseDown
	WritesMayFail
	WritesDown
)

// impacts has the name of each impact in JSON, and its words for people.
var impacts = map[Impact]struct{ name, words string }{
	NoImpact:      {name: "None"},
	ChangeWaits:   {name: "ChangeWaits", words: "a change waits"},
	BackupsAtRisk: {name: "BackupsAtRisk", words: "backups are at risk"},
	ReplicaOut:    {name: "ReplicaOut", words: "a replica is out"},
	SpecRefused:   {name: "SpecRefused", words: "the spec is not applied"},
	Impaired:      {name: "Impaired", words: "the server is degraded"},
	SlowCommits:   {name: "SlowCommits", words: "commits are slow"},
	NoFailover:    {name: "NoFailover", words: "no failover is possible"},
	DatabaseDown:  {name: "DatabaseDown", words: "a database is not usable"},
	WritesMayFail: {name: "WritesMayFail", words: "writes may fail"},
	WritesDown:    {name: "WritesDown", words: "writes are down"},
}

// String returns the name that JSON has for the impact.
func (i Impact) String() string { return impacts[i].name }

// ImpactNamed is the reverse of [Impact.String]. It returns NoImpact for a name that this release does not know.
func ImpactNamed(name string) Impact {
	for impact := range impacts {
		if impact.String() == name {
			return impact
		}
	}

	return NoImpact
}

// Caveat returns the words that follow "Writes OK, but" in a verdict, or "".
func (i Impact) Caveat() string {
	if i >= WritesMayFail {
		return ""
	}

	return impacts[i].words
}

// Degrades reports whether the impact makes a server unhealthy although its phase is good. The phase already accounts
// for replicas and failovers.
func (i Impact) Degrades() bool {
	return i == SpecRefused || i == Impaired || i == SlowCommits || i >= DatabaseDown
}
