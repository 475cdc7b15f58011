package help

import "strings"

// Named are the flags that the table names for each verb, and for all of them.
func Named() (own map[string][]string, all []string) {
	names := func(list []section) (out []string) {
		for _, s := range list {
			out = append(out, strings.Fields(s.flags)...)
		}

		return out
	}
	own = map[string][]string{}
	for path, list := range sectionsByVerb() {
		own[path] = names(list)
	}

	return own, names(generalSections())
}
