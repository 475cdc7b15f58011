package settings

import (
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// option is a row of sys.configurations.
type option struct {
	name                   string
	value, inUse, min, max int64
	dynamic, advanced      bool
}

// isPending reports whether the next RECONFIGURE changes the value in use.
func (o option) isPending() bool { return o.dynamic && o.value != o.inUse }

// entry is what the instance manager has done to one option.
type entry struct {
	// Before is the value that the server had before the spec named the option.
	Before int64 `json:"before"`
	// Set is the last value that it has set.
	Set int64 `json:"set"`
	// Trying is the value that it is about to set. The server may have it or not, and may not have installed it.
	Trying *int64 `json:"trying,omitempty"`
}

// record is the file on the data volume. Its keys are those of config.OptionKey.
type record struct {
	Options map[string]entry `json:"options,omitempty"`
	// Shows is true while the instance manager may have turned on "show advanced options".
	Shows bool `json:"shows,omitempty"`
}

// change is one value to set.
type change struct {
	key   string
	value int64
	// removes is true if the spec no longer names the option.
	removes bool
}

// plan is what a server needs.
type plan struct {
	changes []change
	ignored []ag.IgnoredSetting
	// entries are those of the record, without what is finished.
	entries map[string]entry
}

// newPlan compares the spec with the server's options, and returns the changes to make and the settings that must be
// ignored. entries records what the operator has set earlier, so that an option that has left the spec gets its old
// value back. An option with an unusable value in the spec stays as it is.
func newPlan(spec map[string]int32, options map[string]option, entries map[string]entry) plan {
	planned := plan{entries: map[string]entry{}}
	for key, recordEntry := range entries {
		if current, known := options[key]; known {
			planned.entries[key] = recordEntry.resolveAttempt(current)
		}
	}

	usable, _ := config.UsableOptions(spec)
	for _, key := range slices.Sorted(maps.Keys(usable)) {
		if current, known := options[key]; known {
			planned.planDeclared(key, usable[key], current)
		} else {
			planned.ignored = append(planned.ignored, ag.IgnoredSetting{
				Name:   key,
				Cause:  ag.SettingUnknown,
				Detail: findSimilarName(key, options),
			})
		}
	}

	isInSpec := map[string]bool{}
	for name := range spec {
		isInSpec[config.OptionKey(name)] = true
	}

	for _, key := range slices.Sorted(maps.Keys(planned.entries)) {
		if !isInSpec[key] {
			planned.planRemoved(key, options[key])
		}
	}

	return planned
}

// resolveAttempt finds out what became of the last attempt to set an option, which may have been interrupted. It
// returns the updated entry. Trying stays set if the server has stored the value, but RECONFIGURE has not run yet.
func (e entry) resolveAttempt(current option) entry {
	switch {
	case e.Trying == nil: // no attempt is open
	case *e.Trying != current.value: // the value was not stored
		e.Trying = nil
	case !current.isPending(): // the attempt has succeeded
		e.Set = current.value
		e.Trying = nil
	}

	return e
}

// planDeclared plans the change of an option that the spec names, or notes why its value is not used.
func (p *plan) planDeclared(key string, wantedValue int64, current option) {
	recordEntry, recorded := p.entries[key]
	ignore := func(cause ag.SettingCause, value int64) {
		p.ignored = append(p.ignored, ag.IgnoredSetting{
			Name:  current.name,
			Cause: cause,
			Value: value,
			Min:   current.min,
			Max:   current.max,
		})
	}
	wasSetBefore := recorded && recordEntry.Set == wantedValue && recordEntry.Trying == nil

	switch {
	// 0 is left for the server to judge: it can mean "automatic" even if it is below the minimum.
	case wantedValue != 0 && (wantedValue < current.min || wantedValue > current.max):
		ignore(ag.SettingOutOfRange, current.inUse)
	// The server has the value already. Record that, and report if it takes effect only after a restart.
	case current.value == wantedValue && !current.isPending():
		if !recorded {
			recordEntry.Before = wantedValue
		}

		p.entries[key] = entry{Before: recordEntry.Before, Set: wantedValue}
		if current.inUse != wantedValue {
			ignore(ag.SettingNeedsRestart, current.inUse)
		}

	case wasSetBefore && current.value != wantedValue: // a user has changed the value since
		ignore(ag.SettingChanged, current.value)
	default:
		p.changes = append(p.changes, change{key: key, value: wantedValue})
	}
}

// planRemoved plans for an option that the spec no longer names. The option returns to its earlier value, unless a user
// has changed it.
func (p *plan) planRemoved(key string, current option) {
	recordEntry := p.entries[key]
	// The option has, or may have, the value that the operator set.
	if recordEntry.Trying != nil || (current.value == recordEntry.Set && current.value != recordEntry.Before) {
		p.changes = append(p.changes, change{key: key, value: recordEntry.Before, removes: true})
		return
	}

	// The earlier value is stored again, but takes effect only after a restart.
	if current.value == recordEntry.Before && !current.dynamic && current.inUse != current.value {
		p.ignored = append(p.ignored, ag.IgnoredSetting{
			Name:  current.name,
			Cause: ag.SettingNeedsRestart,
			Value: current.inUse,
		})

		return
	}

	delete(p.entries, key) // nothing is left to undo
}

// findPendingUserOptions returns the options that a user has changed with sp_configure without running RECONFIGURE. The
// operator's RECONFIGURE would put those values into effect too.
func (p *plan) findPendingUserOptions(options map[string]option) []string {
	var names []string
	for key, current := range options {
		harmless := isHarmlessDifference(key, current)
		isOperatorsChange := p.entries[key].Trying != nil ||
			slices.ContainsFunc(p.changes, func(c change) bool { return c.key == key && c.value == current.value })
		if current.isPending() && !harmless && !isOperatorsChange {
			names = append(names, current.name)
		}
	}

	slices.Sort(names)

	return names
}

// isHarmlessDifference reports whether a difference between an option's stored value and its value in use can be
// ignored. Normally it means that a user's change waits for RECONFIGURE. But SQL Server itself reports such a
// difference for three options, and a change of "show advanced options" harms nothing.
func isHarmlessDifference(key string, stored option) bool {
	switch key {
	case "min server memory":
		return stored.value < stored.inUse && stored.inUse <= 16 // SQL Server raises a lower value to at most 16 MB
	case "max server memory":
		return stored.value == 0
	case "filestream access level", showAdvanced:
		return true
	}

	return false
}

// findSimilarName suggests an option for a name that the server does not know. It returns the option whose name
// contains every word of key, or "" if there is not exactly one.
func findSimilarName(key string, options map[string]option) string {
	words := strings.FieldsFunc(key, func(r rune) bool { return r == ' ' || r == '_' || r == '-' })
	var found []string
	for candidateKey, candidate := range options {
		if !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(candidateKey, w) }) {
			found = append(found, candidate.name)
		}
	}

	if len(found) != 1 {
		return ""
	}

	return found[0]
}
