package chain

import "time"

// PlanWithout is Plan without the term rule or the fork rule.
func PlanWithout(terms, forks bool, a Archive, database string, at time.Time) (Restore, error) {
	h := newHistory(a, nil)
	h.withoutRule.terms = terms
	h.withoutRule.forks = forks

	return h.planRestore(database, at)
}
