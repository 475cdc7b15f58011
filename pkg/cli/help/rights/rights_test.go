package rights

import (
	"slices"
	"testing"
)

func TestAVerbThatAsksInstanceManagersMayReadTheirToken(t *testing.T) {
	t.Parallel()

	for verb, need := range needsByVerb() {
		mayGet := func(resource string) bool {
			return slices.ContainsFunc(need.Rules, func(r Rule) bool {
				return r.Resource == resource && slices.Contains(r.Verbs, "get")
			})
		}

		if mayGet("pods/proxy") && !mayGet(groups) && !mayGet(instances) {
			t.Errorf("%s may get neither a group nor an instance", verb)
		}
	}
}
