package ag

import "strings"

// Texts that look like prose and are values: another process, perhaps of another release,
// compares them, or finds them stored. They never change. New meanings get new values, and
// readers of a value that they do not know take the careful way.

// Kinds of a role change in status.history. What is forced may have lost commits, and keeps
// copies that may hold them from being discarded.
const (
	ChangeBootstrap = "bootstrap"
	ChangePlanned   = "planned"
	ChangeAutomatic = "automatic"
	ChangeForced    = "forced"
	ChangeManual    = "manual"
)

// Results of a role change in status.history; an aborted move has led back to where it began.
const (
	ChangeDone    = "done"
	ChangeAborted = "aborted"
)

// StateFenced is the state of a replica that is kept out and whose server no longer answers.
const StateFenced = "fenced"

// What a promotion of a replica would cost, in ifPromoted of status -o json.
const (
	IfPromotedNoLoss  = "no loss"
	IfPromotedLoses   = "loses " // how much follows
	IfPromotedMayLose = "may lose"
	IfPromotedNever   = "never"
)

// FailoverArmed is the first word of automaticFailover in status -o json while a failover would happen by itself.
const FailoverArmed = "armed"

// ruleSeparator ends the rule at the beginning of a failoverRefusal: "R13: no answer".
const ruleSeparator = ": "

// RefusalText is a failoverRefusal: the rule, if one refuses, and why.
func RefusalText(rule Rule, why string) string {
	if rule == "" {
		return why
	}

	return string(rule) + ruleSeparator + why
}

// SplitRefusal is the way back from [RefusalText]. The rule is empty where the text names none.
func SplitRefusal(text string) (rule Rule, why string) {
	before, after, found := strings.Cut(text, ruleSeparator)
	if !found || !isRule(before) {
		return "", text
	}

	return Rule(before), after
}

// isRule: R and a number.
func isRule(s string) bool {
	digits, found := strings.CutPrefix(s, "R")
	return found && digits != "" && strings.Trim(digits, "0123456789") == ""
}
