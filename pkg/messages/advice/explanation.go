package advice

import "strings"

// Explanation says what is wrong and what a person can do about it. The source of a fact builds one. Screens lay out
// its parts, and places that have only one text, such as a condition or a log, use [Explanation.String].
type Explanation struct {
	// Title names the fault in a few words. It is empty if the title of the finding's reason does that well enough.
	Title string `json:"title,omitempty"`
	// Sentence states the fact. It begins in lower case, has no period, and holds neither advice nor a command.
	Sentence string `json:"sentence"`
	// Error is what another program has said, such as SQL Server, the kubelet or the API server. It may be empty.
	Error string `json:"error,omitempty"`
	// Steps are the ways out, the preferred one first.
	Steps []Step `json:"steps,omitempty"`
}

// Say returns the explanation that has this sentence and these steps.
func Say(sentence string, steps ...Step) Explanation {
	return Explanation{Sentence: sentence, Steps: steps}
}

// Step is one thing that a person can do.
type Step struct {
	// Action is an instruction that begins in upper case and has no period, such as "Raise the quota".
	Action string `json:"action"`
	// Command carries the action out, or helps with it. It is one complete command line, or empty.
	Command string `json:"command,omitempty"`
	Risk    Risk   `json:"risk,omitempty"`
	// Cost says what the risk amounts to, such as "what it lacks is lost".
	Cost string `json:"cost,omitempty"`
	// OnlyLooks is true if the command changes nothing, and the action names no certain cure.
	OnlyLooks bool `json:"onlyLooks,omitempty"`
	// Continues is true if the step is taken after the one before it, and not in its place.
	Continues bool `json:"continues,omitempty"`
	// IsUsual is true for a step from the row of a reason, which its source has not chosen.
	IsUsual bool `json:"-"`
	// Owner names the GitOps tool that would undo the command, and says how to keep the change. The plugin sets it.
	Owner string `json:"owner,omitempty"`
}

// Risk is the harm that a step can do. It is empty for a safe step.
type Risk string

const (
	// RiskDowntime means that the step interrupts writes.
	RiskDowntime Risk = "Downtime"
	// RiskDataLoss means that the step can lose commits, or deletes a volume.
	RiskDataLoss Risk = "DataLoss"
)

// Do returns a safe step. command may be empty.
func Do(action, command string) Step { return Step{Action: action, Command: command} }

// Look returns a step that shows more about a fault.
func Look(action, command string) Step {
	return Step{Action: action, Command: command, OnlyLooks: true}
}

// Then returns a safe step that continues the one before it.
func Then(action, command string) Step {
	return Step{Action: action, Command: command, Continues: true}
}

// Losing returns the step with the data that it loses.
func (s Step) Losing(cost string) Step {
	s.Risk = RiskDataLoss
	s.Cost = cost

	return s
}

// Interrupting returns the step with the downtime that it causes.
func (s Step) Interrupting(cost string) Step {
	s.Risk = RiskDowntime
	s.Cost = cost

	return s
}

// LosesData reports whether the step can lose commits, or deletes a volume.
func (s Step) LosesData() bool { return s.Risk == RiskDataLoss }

// IsSet reports whether the explanation says anything.
func (e Explanation) IsSet() bool { return e.Sentence != "" }

// After returns the explanation with a beginning in front of its sentence.
func (e Explanation) After(beginning string) Explanation {
	e.Sentence = beginning + e.Sentence
	return e
}

// Fact returns the sentence with the error, and without the steps.
func (e Explanation) Fact() string {
	if e.Error == "" {
		return e.Sentence
	}

	return e.Sentence + ": " + strings.TrimRight(e.Error, ". ")
}

// String returns the whole explanation as one text.
func (e Explanation) String() string {
	parts := []string{e.Fact()}
	for _, step := range e.Steps {
		parts = append(parts, step.String())
	}

	return strings.Join(parts, ". ")
}

// String returns the step as one text.
func (s Step) String() string {
	text := s.Action
	if s.Command != "" {
		text += ": " + s.Command
	}

	if s.Cost != "" {
		text += " (" + s.Cost + ")"
	}

	if s.Owner != "" {
		text += "; " + s.Owner
	}

	return text
}
