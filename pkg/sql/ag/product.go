package ag

import (
	"regexp"
	"strconv"
	"strings"
)

// MsgUpgradeScripts is the error with which a server refuses every login while it runs its upgrade scripts.
const MsgUpgradeScripts = 18401

// Product is what an instance manager has read about its SQL Server.
type Product struct {
	// Version and Edition are as SERVERPROPERTY gives them.
	Version string `json:"version"`
	Edition string `json:"edition"`
	// OldLevels are user databases whose compatibility level is below that of the version, at most 50.
	OldLevels []DatabaseLevel `json:"oldLevels,omitempty"`
	// AutoClose are user databases with AUTO_CLOSE, and NearLimit those for which [Edition.NearLimit] is
	// true; at most 50 each.
	AutoClose []string `json:"autoClose,omitempty"`
	NearLimit []string `json:"nearLimit,omitempty"`
}

// DatabaseLevel is the compatibility level of a database.
type DatabaseLevel struct {
	Name  string `json:"name"`
	Level int    `json:"level"`
}

// Major returns the major version of a product version, such as 16 for "16.0.4195.2", or 0 if it is not one.
func Major(version string) int {
	first, _, _ := strings.Cut(version, ".")

	n, err := strconv.Atoi(first)
	if err != nil || n < 0 {
		return 0
	}

	return n
}

// NewerMajor reports whether version a has a newer major version than b. It is false if either is unknown.
func NewerMajor(a, b string) bool { return Major(b) > 0 && Major(a) > Major(b) }

// WouldUpgradeDatabases reports whether promoting this replica in place of the primary upgrades the
// databases, which cannot be undone.
func (r *Replica) WouldUpgradeDatabases(primary *Replica) bool {
	return r != nil && primary != nil && NewerMajor(r.Local.Version, primary.Local.Version)
}

// ProductName returns the name under which a version is sold, such as "SQL Server 2022".
func ProductName(version string) string {
	switch Major(version) {
	case 14:
		return "SQL Server 2017"
	case 15:
		return "SQL Server 2019"
	case 16:
		return "SQL Server 2022"
	case 17:
		return "SQL Server 2025"
	}

	return strings.TrimSpace("SQL Server " + version)
}

// microsoftTagPattern matches Microsoft's image tags, and captures the year. It also matches such a tag in a mirror or
// on a derived image, but not a date.
var microsoftTagPattern = regexp.MustCompile(`(?i):(20\d\d)-(?:CU\d|GA\b|GDR|RTM|RC\d|CTP|latest)`)

// VersionOfTag returns the major version that the image's tag names, such as "16" for 2022-latest. It returns "" for a
// tag that is not in Microsoft's form.
func VersionOfTag(image string) string {
	match := microsoftTagPattern.FindStringSubmatch(image)
	if match == nil {
		return ""
	}

	majorByYear := map[string]string{"2017": "14", "2019": "15", "2022": "16", "2025": "17"}

	return majorByYear[match[1]]
}
