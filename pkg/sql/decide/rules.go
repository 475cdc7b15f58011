package decide

// rule is one part of the decision. Its function reads the view, adds to the draft, and returns true to claim the
// pass. After a claim, only the upkeep rules still run. The functions to which a rule delegates, such as
// continueFencing, return the same boolean.
type rule struct {
	name string
	run  func(v *view, d *draft) bool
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

// upkeepRules returns the rules that run whichever rule has claimed the pass. None of them is disruptive.
func upkeepRules() []rule {
	return []rule{
		{name: "record", run: ruleRecord},
		{name: "labels", run: ruleLabels},
		{name: "endpoints", run: onlyWhileLeading(ruleEndpoints)},
		{name: "lag", run: ruleLag},
		{name: "seeding", run: ruleSeeding},
		{name: "readiness", run: ruleReadiness},
		{name: "commits wait", run: ruleCommitsWait},
		{name: "slow commits", run: ruleSlowCommits},
		{name: "memory", run: ruleMemory},
	}
}

// onlyWhileLeading wraps a rule so that it is skipped while another controller may be the leader, which is what
// input.FailoverOnly means.
func onlyWhileLeading(run func(*view, *draft) bool) func(*view, *draft) bool {
	return func(v *view, d *draft) bool { return !v.input.FailoverOnly && run(v, d) }
}
