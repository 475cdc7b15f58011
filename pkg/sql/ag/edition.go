package ag

import (
	"slices"
	"strings"
)

// Edition is what an edition of SQL Server can do in one major version (FG 8). A limit of 0 means none.
type Edition struct {
	// Name is as in spec.edition, or "" for an unknown edition, which has no limits.
	Name string
	// Cores is the most that a server uses, BufferPool its most bytes for cached pages, and DataFiles the most bytes in
	// the data files of one database, with their free space.
	Cores, BufferPool, DataFiles int64
	// Basic editions have only basic availability groups. Small ones have no groups, TDE or change data capture.
	Basic, Small bool
	// Development editions are not licensed for production.
	Development bool
	// Absent is true if the version does not have the edition.
	Absent bool
	// firstMajor and to are major versions; 0 is any.
	firstMajor, lastMajor int
}

// editions has the newer versions first. A name that contains another comes before it.
var editions = []Edition{
	{Name: "StandardDeveloper", firstMajor: 17, Cores: 32, BufferPool: 256 << 30, Basic: true, Development: true},
	{Name: "Developer", Development: true},
	{Name: "Evaluation"},
	{Name: "EnterpriseCore"},
	{Name: "Enterprise", Cores: 20},
	{Name: "Standard", firstMajor: 17, Cores: 32, BufferPool: 256 << 30, Basic: true},
	{Name: "Standard", lastMajor: 16, Cores: 24, BufferPool: 128 << 30, Basic: true},
	{Name: "Web", lastMajor: 16, Cores: 16, BufferPool: 64 << 30, Small: true},
	{Name: "Express", firstMajor: 17, Cores: 4, BufferPool: 1410 << 20, DataFiles: 50 << 30, Small: true},
	{Name: "Express", lastMajor: 16, Cores: 4, BufferPool: 1410 << 20, DataFiles: 10 << 30, Small: true},
}

// EditionOf looks up a name of the spec or of SERVERPROPERTY('Edition'). An unknown version counts as the
// newest that has the edition.
func EditionOf(name, version string) Edition {
	name, major := strings.NewReplacer(" Edition: ", "", " ", "").Replace(name), Major(version)

	first := slices.IndexFunc(editions, func(e Edition) bool { return strings.Contains(name, e.Name) })
	if first < 0 {
		return Edition{}
	}

	for _, e := range editions {
		if e.Name == editions[first].Name && (major == 0 || (major >= e.firstMajor && (e.lastMajor == 0 || major <= e.lastMajor))) {
			return e
		}
	}

	found := editions[first]
	found.Absent = true

	return found
}

// HasGroups reports whether the edition can run the operator's availability groups.
func (e Edition) HasGroups() bool { return !e.Basic && !e.Small }

// WhyNoGroups says why it cannot.
func (e Edition) WhyNoGroups() string {
	if e.Basic {
		return "Standard supports only basic availability groups: two replicas, one database, no readable secondary, " +
			"no automatic failover without data loss"
	}

	return e.Name + " does not support availability groups"
}

// NearLimitPercent is the share of [Edition.DataFiles] from which a database is reported.
const NearLimitPercent = 80

// NearLimit reports whether data files of this size are close to the edition's limit.
func (e Edition) NearLimit(bytes int64) bool {
	return e.DataFiles > 0 && bytes >= e.DataFiles/100*NearLimitPercent
}
