package ag

import "slices"

// Omit names rules of the safety design that are left out, so that a proof can show what
// each of them prevents. Its zero value leaves nothing out. tests/repo/arch sees to it that
// only tests call [OmitRules].
type Omit struct{ rules []string }

// OmitRules leaves out the rules of these names ("R9", "R12 stale", …).
func OmitRules(rules ...string) Omit { return Omit{rules: rules} }

// And leaves out one more.
func (o Omit) And(rule string) Omit { return Omit{rules: append(slices.Clone(o.rules), rule)} }

// Has tells whether the rule is left out.
func (o Omit) Has(rule string) bool {
	for _, r := range o.rules {
		if r == rule {
			return true
		}
	}

	return false
}
