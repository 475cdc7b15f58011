package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// programInfo has the layout of SQL Server's answer to PAL_PROGRAM_INFO=1, in which other parts have versions too.
const programInfo = `sqlservr
  Version %s
  Build ID 0
  Build Type release
  Git Version 0000000

PAL
  Build ID 0
  Build Type release
  Git Version 0000000

Packages
  system.sfp                    6.2.9200.1,0
`

const scriptFailure = "Error: 912, Severity: 21, State: 2. Script level upgrade for database 'master' failed because " +
	"upgrade step 'msdb110_upgrade.sql' encountered an error.\n" +
	"Error: 3417, Severity: 21, State: 3. Cannot recover the master database. SQL Server is unable to run."

// fullVersion is the full product version.
func (s *settings) fullVersion() string {
	return engine.Config{Major: s.major, Version: s.version}.ProductVersion()
}

// markOpened refuses a master that a newer major version has opened, and marks it as opened by this build.
func (m *masterFile) markOpened(s *settings, isFirstStart bool) error {
	if m.Opened == s.fullVersion() {
		return nil
	}

	own := splitVersion(s.fullVersion())
	previous := splitVersion(m.Opened)
	if own[0] < previous[0] || (s.noOlderBuild && slices.Compare(own, previous) < 0) {
		return fmt.Errorf("Error: 948, Severity: 20, State: 1. The database 'master' cannot be opened because it is "+
			"version %d. This server supports version %d and earlier. A downgrade path is not supported",
			engine.DatabaseVersion(previous[0]), engine.DatabaseVersion(own[0]))
	}

	m.Opened = s.fullVersion()

	if isFirstStart {
		return nil // At the first start, the caller writes the file.
	}

	return m.write()
}

func splitVersion(version string) []int {
	var out []int
	for part := range strings.SplitSeq(version, ".") {
		n, _ := strconv.Atoi(part) // "" counts as 0
		out = append(out, n)
	}

	return out
}
