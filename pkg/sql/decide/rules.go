package decide

// verdict is the result of a rule, and of each function to which a rule delegates, such as continueFencing.
type verdict int

const (
	// tryNextRule leaves the pass to the rules of lower priority. What the rule has added to the draft stays.
	tryNextRule verdict = iota
	// claimPass skips the rules of lower priority. Only the upkeep rules still run.
	claimPass
)

// rule is one part of the decision. Its function reads the view and adds to the draft.
type rule struct {
	name string
	run  func(v *view, d *draft) verdict
}

// orderedRules returns the rules in the order of their priority. The first one that claims the pass wins.
func orderedRules() []rule {
	return []rule{
		{name: "pending request", run: rulePending},
		{name: "gate", run: ruleGate},
		{name: "authority", run: ruleAuthority},
		{name: "two primaries", run: ruleTwoPrimaries},
		{name: "operation", run: ruleOperation},
		{name: "request", run: ruleRequest},
		{name: "handover", run: onlyWhileLeading(ruleHandover)},
		{name: "primary", run: rulePrimary},
		{name: "isolated", run: ruleIsolated},
		{name: "given up", run: ruleAbandonedPromotions},
		{name: "renew", run: ruleSelfPromotion},
		{name: "drain", run: onlyWhileLeading(ruleDrain)},
		{name: "scale down", run: onlyWhileLeading(ruleScaleDown)},
		{name: "failback", run: onlyWhileLeading(ruleFailback)},
		{name: "recover", run: onlyWhileLeading(ruleRecover)},
	}
}

// runUpkeepRules runs the rules that apply whichever rule has claimed the pass. None of them is disruptive.
func runUpkeepRules(v *view, d *draft) {
	ruleRecord(v, d)
	ruleLabels(v, d)

	if !v.input.FailoverOnly {
		ruleEndpoints(v, d)
	}

	ruleLag(v, d)
	ruleSeeding(v, d)
	ruleReadiness(v, d)
	ruleCommitsWait(v, d)
	ruleSlowCommits(v, d)
	ruleMemory(v, d)
}

// onlyWhileLeading wraps a rule so that it is skipped while another controller may be the leader, which is what
// input.FailoverOnly means.
func onlyWhileLeading(run func(*view, *draft) verdict) func(*view, *draft) verdict {
	return func(v *view, d *draft) verdict {
		if v.input.FailoverOnly {
			return tryNextRule
		}

		return run(v, d)
	}
}
