package ignoredsettings

import (
	"fmt"
	"time"
	_ "time/tzdata" // The operator's image may have no zone database.
)

// checkTimezone reports a misspelled zone. The C library takes UTC for a name that it does not know,
// without an error.
func checkTimezone(name string) []string {
	if _, err := time.LoadLocation(name); err == nil && name != "Local" {
		return nil
	}

	return []string{
		fmt.Sprintf("timezone is %q, which is not the name of a time zone, so the servers may run in UTC: "+
			"write it like Europe/Berlin", name),
	}
}
