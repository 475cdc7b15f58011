package decide

// rule is one link of the chain. It returns true when it claims the pass: rules after
// it may then not act, maintenance excepted.
type rule struct {
	name string
	run  func(v *view, d *draft) bool
}

// orderedRules is the order in which rules are asked (the first that claims wins).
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

// upkeepRules are the rules that are appended always; none of them is disruptive.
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

// onlyWhileLeading skips a rule while another controller may lead.
func onlyWhileLeading(run func(*view, *draft) bool) func(*view, *draft) bool {
	return func(v *view, d *draft) bool { return !v.input.FailoverOnly && run(v, d) }
}
