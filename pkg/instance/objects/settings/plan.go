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
	p := plan{entries: map[string]entry{}}
	for key, e := range entries {
		if o, known := options[key]; known {
			p.entries[key] = e.resolveAttempt(o)
		}
	}

	usable, _ := config.UsableOptions(spec)
	for _, key := range slices.Sorted(maps.Keys(usable)) {
		if o, known := options[key]; known {
			p.planDeclared(key, usable[key], o)
		} else {
			p.ignored = append(p.ignored, ag.IgnoredSetting{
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

	for _, key := range slices.Sorted(maps.Keys(p.entries)) {
		if !named[key] {
			p.planRemoved(key, options[key])
		}
	}

	return p
}

// resolveAttempt returns the entry after an attempt that was interrupted. Trying stays only while its
// RECONFIGURE is missing.
func (e entry) resolveAttempt(o option) entry {
	switch {
	case e.Trying == nil:
	case *e.Trying != o.value:
		e.Trying = nil
	case !o.isPending():
		e.Set = o.value
		e.Trying = nil
	}

	return e
}

// planDeclared plans for an option that the spec names.
func (p *plan) planDeclared(key string, want int64, o option) {
	e, recorded := p.entries[key]
	ignore := func(cause ag.SettingCause, value int64) {
		p.ignored = append(p.ignored, ag.IgnoredSetting{
			Name:  o.name,
			Cause: cause,
			Value: value,
			Min:   o.min,
			Max:   o.max,
		})
	}
	switch {
	case want != 0 && (want < o.min || want > o.max): // 0 can mean "automatic" below the minimum; the server decides
		ignore(ag.SettingOutOfRange, o.inUse)
	case o.value == want && !o.isPending():
		if !recorded {
			e.Before = want
		}

		p.entries[key] = entry{Before: e.Before, Set: want}
		if o.inUse != want {
			ignore(ag.SettingNeedsRestart, o.inUse)
		}
	case recorded && e.Set == want && e.Trying == nil && o.value != want:
		ignore(ag.SettingChanged, o.value)
	default:
		p.changes = append(p.changes, change{key: key, value: want})
	}
}

// planRemoved plans for an option that the spec named before. It returns to its earlier value, unless a person
// has changed it.
func (p *plan) planRemoved(key string, o option) {
	e := p.entries[key]
	if e.Trying != nil || (o.value == e.Set && o.value != e.Before) {
		p.changes = append(p.changes, change{key: key, value: e.Before, removes: true})
		return
	}

	if o.value == e.Before && !o.dynamic && o.inUse != o.value {
		p.ignored = append(p.ignored, ag.IgnoredSetting{Name: o.name, Cause: ag.SettingNeedsRestart, Value: o.inUse})
		return
	}

	delete(p.entries, key)
}

// findPendingUserOptions returns the names of the options whose pending values a person has stored. RECONFIGURE would
// install them too.
func (p *plan) findPendingUserOptions(options map[string]option) []string {
	var names []string
	for key, o := range options {
		// These show another value in use without being pending, and the last one harms nothing.
		usual := (key == "min server memory" && o.value < o.inUse && o.inUse <= 16) ||
			(key == "max server memory" && o.value == 0) ||
			key == "filestream access level" ||
			key == showAdvanced
		ours := p.entries[key].Trying != nil ||
			slices.ContainsFunc(p.changes, func(c change) bool { return c.key == key && c.value == o.value })
		if o.isPending() && !usual && !ours {
			names = append(names, o.name)
		}
	}

	slices.Sort(names)

	return names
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
