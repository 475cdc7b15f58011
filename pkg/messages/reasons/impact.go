package reasons

// Impact is what a finding costs. A higher one is worse.
type Impact int

const (
	NoImpact Impact = iota
	ChangeWaits
	BackupsAtRisk
	// NotRestored means that the server runs without data that an earlier server of its name has backed up.
	NotRestored
	ReplicaOut
	// SpecRefused means that the operator does not carry out a part of the spec.
	SpecRefused
	// Impaired means that something besides the replicas does not work, such as the operator or a sidecar.
	Impaired
	NoFailover
	DatabaseDown
	WritesMayFail
	WritesDown
)

// impacts has the name of each impact in JSON, and the words that follow "Writes OK, but" in a verdict.
var impacts = map[Impact]struct{ name, caveat string }{
	NoImpact:      {name: "None"},
	ChangeWaits:   {name: "ChangeWaits", caveat: "a change waits"},
	BackupsAtRisk: {name: "BackupsAtRisk", caveat: "backups are at risk"},
	NotRestored:   {name: "NotRestored", caveat: "the earlier data is not restored"},
	ReplicaOut:    {name: "ReplicaOut", caveat: "a replica is out"},
	SpecRefused:   {name: "SpecRefused", caveat: "the spec is not applied"},
	Impaired:      {name: "Impaired", caveat: "the server is degraded"},
	NoFailover:    {name: "NoFailover", caveat: "no failover is possible"},
	DatabaseDown:  {name: "DatabaseDown", caveat: "a database is not usable"},
	WritesMayFail: {name: "WritesMayFail"},
	WritesDown:    {name: "WritesDown"},
}

// String returns the name that JSON has for the impact.
func (i Impact) String() string { return impacts[i].name }

// Caveat returns the words that follow "Writes OK, but" in a verdict, or "".
func (i Impact) Caveat() string { return impacts[i].caveat }

// Degrades reports whether the impact makes a server unhealthy although its phase is good. The phase already accounts
// for replicas and failovers.
func (i Impact) Degrades() bool { return i == SpecRefused || i == Impaired || i >= DatabaseDown }
