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

// newPlan compares the spec with the options of a server. An option that the spec names with an unusable
// value stays as it is.
func newPlan(spec map[string]int32, options map[string]option, entries map[string]entry) plan {
	planned := plan{entries: map[string]entry{}}
	for key, e := range entries {
		if o, known := options[key]; known {
			planned.entries[key] = e.resolveAttempt(o)
		}
	}

	usable, _ := config.UsableOptions(spec)
	for _, key := range slices.Sorted(maps.Keys(usable)) {
		if o, known := options[key]; known {
			planned.planDeclared(key, usable[key], o)
		} else {
			planned.ignored = append(planned.ignored, ag.IgnoredSetting{
				Name:   key,
				Cause:  ag.SettingUnknown,
				Detail: findSimilarName(key, options),
			})
		}
	}

	named := map[string]bool{}
	for name := range spec {
		named[config.OptionKey(name)] = true
	}

	for _, key := range slices.Sorted(maps.Keys(planned.entries)) {
		if !named[key] {
			planned.planRemoved(key, options[key])
		}
	}

	return planned
}

// resolveAttempt returns the entry updated with the outcome of an attempt to set the option, which may have been
// interrupted. Trying stays set only while the value is stored and its RECONFIGURE is missing.
func (e entry) resolveAttempt(current option) entry {
	switch {
	case e.Trying == nil:
	case *e.Trying != current.value:
		e.Trying = nil
	case !current.isPending():
		e.Set = current.value
		e.Trying = nil
	}

	return e
}

// planDeclared plans the change of an option that the spec names, or notes why its value is not used.
func (p *plan) planDeclared(key string, want int64, current option) {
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
	wasSetBefore := recorded && recordEntry.Set == want && recordEntry.Trying == nil

	switch {
	// 0 can mean "automatic" below the minimum; the server decides
	case want != 0 && (want < current.min || want > current.max):
		ignore(ag.SettingOutOfRange, current.inUse)
	case current.value == want && !current.isPending():
		if !recorded {
			recordEntry.Before = want
		}

		p.entries[key] = entry{Before: recordEntry.Before, Set: want}
		if current.inUse != want {
			ignore(ag.SettingNeedsRestart, current.inUse)
		}

	case wasSetBefore && current.value != want: // a user has changed the value since
		ignore(ag.SettingChanged, current.value)
	default:
		p.changes = append(p.changes, change{key: key, value: want})
	}
}

// planRemoved plans for an option that the spec no longer names. The option returns to its earlier value, unless a user
// has changed it.
func (p *plan) planRemoved(key string, current option) {
	recordEntry := p.entries[key]
	if recordEntry.Trying != nil || (current.value == recordEntry.Set && current.value != recordEntry.Before) {
		p.changes = append(p.changes, change{key: key, value: recordEntry.Before, removes: true})
		return
	}

	if current.value == recordEntry.Before && !current.dynamic && current.inUse != current.value {
		p.ignored = append(p.ignored, ag.IgnoredSetting{
			Name:  current.name,
			Cause: ag.SettingNeedsRestart,
			Value: current.inUse,
		})

		return
	}

	delete(p.entries, key)
}

// findPendingUserOptions returns the names of the options whose values a user has stored without installing them. The
// operator's RECONFIGURE would install them too.
func (p *plan) findPendingUserOptions(options map[string]option) []string {
	var names []string
	for key, current := range options {
		harmless := isHarmlessDifference(key, current)
		ours := p.entries[key].Trying != nil ||
			slices.ContainsFunc(p.changes, func(c change) bool { return c.key == key && c.value == current.value })
		if current.isPending() && !harmless && !ours {
			names = append(names, current.name)
		}
	}

	slices.Sort(names)

	return names
}

// isHarmlessDifference reports whether an option's stored value may differ from the one in use without blocking
// RECONFIGURE. Three options show another value in use without being pending, and installing showAdvanced
// harms nothing.
func isHarmlessDifference(key string, stored option) bool {
	switch key {
	case "min server memory":
		return stored.value < stored.inUse && stored.inUse <= 16
	case "max server memory":
		return stored.value == 0
	case "filestream access level", showAdvanced:
		return true
	}

	return false
}

// findSimilarName returns the name of the only option that has all words of key, or "".
func findSimilarName(key string, options map[string]option) string {
	words := strings.FieldsFunc(key, func(r rune) bool { return r == ' ' || r == '_' || r == '-' })
	var found []string
	for other, o := range options {
		if !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(other, w) }) {
			found = append(found, o.name)
		}
	}

	if len(found) != 1 {
		return ""
	}

	return found[0]
}
