package ignoredsettings

import (
	"fmt"
	"time"
	_ "time/tzdata" // The operator's image may have no zone database.
)

// checkTimezone returns a warning if spec.timezone is not the name of a time zone. The servers would then run in UTC
// without any error. Go accepts the name "Local", but it names no zone.
func checkTimezone(name string) []string {
	if _, err := time.LoadLocation(name); err == nil && name != "Local" {
		return nil
	}

	return []string{
		fmt.Sprintf("timezone is %q, which is not the name of a time zone, so the servers may run in UTC: "+
			"write it like Europe/Berlin", name),
	}
}
