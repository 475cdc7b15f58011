//go:build !windows

package contract

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// Verdict is the outcome of trying a claim.
type Verdict string

// A fact ends as Holds or Differs, and a question as Reading. Undecided means that a preparatory step failed, or that
// the server's behavior matches no reading. NotHere means that the laboratory cannot try the claim.
const (
	Holds     Verdict = "holds"
	Differs   Verdict = "does not hold"
	Reading   Verdict = "reading"
	Undecided Verdict = "not decided"
	NotHere   Verdict = "not tried there"
)

// Answer is a verdict and what was seen, without names, times and other things that differ at each run.
type Answer struct {
	Verdict Verdict `json:"verdict"`
	Reading string  `json:"reading,omitempty"`
	Seen    string  `json:"seen,omitempty"`
}

// Claim is a statement about SQL Server that a client can check. It is a question if it has Readings, and a fact
// otherwise.
type Claim struct {
	// ID names it in test runs and in the stored results.
	ID string
	// Says is the sentence, or the question.
	Says string
	// Source names what makes the statement or raises the question: a section of our facts, another page of ours, an
	// address or a document of Microsoft. Without any it is noSource. Semicolons separate several.
	Source string
	// Servers is the number of servers that the claim needs; 0 means 1. A claim on shared servers always gets three.
	Servers int
	// From and To limit the claim to these major versions: 15 is 2019, 16 is 2022, and 17 is 2025. 0 means no limit.
	From, To int
	// Timeout limits the claim's duration; 0 means two minutes. It is multiplied by [Lab.Slowness].
	Timeout time.Duration
	// Env has more environment variables for the servers, which are then not shared. "2:NAME=value" applies only to
	// server 2.
	Env []string
	// Dedicated gives the claim servers of its own, because it changes them permanently.
	Dedicated bool
	// Fresh is like Dedicated, but the claim starts at once, before any client has logged in to the servers.
	Fresh bool
	// Readings lists the possible answers to a question.
	Readings []Choice
	// Unsimulated says what the simulator lacks for this claim. While it is set, the claim must fail on the simulator.
	Unsimulated string
	// Try runs the experiment.
	Try func(*Bench) Answer
}

// Choice is one possible answer to a question (a reading), with the setting that makes the simulator behave that way.
// The first choice of a question is the simulator's default until a real server has answered.
type Choice struct {
	Reading string
	// Setting is Name=value of MSSQLSIM_READINGS; empty where the simulator knows one reading only.
	Setting string
}

// holdsIf returns the answer for a fact. The format and its arguments describe what was seen.
func holdsIf(holds bool, format string, args ...any) Answer {
	verdict := Differs
	if holds {
		verdict = Holds
	}

	return Answer{Verdict: verdict, Seen: fmt.Sprintf(format, args...)}
}

// holdsIfRefused returns the answer for the fact that the server responds with this error number.
func holdsIfRefused(reply Reply, number int32) Answer {
	return holdsIf(reply.HasError(number), "%v", reply)
}

// answerWith returns the answer to a question. The format and its arguments describe what was seen. A reading that the
// question does not list, such as "", leaves it undecided.
func answerWith(reading string, format string, args ...any) Answer {
	return Answer{Verdict: Reading, Reading: reading, Seen: fmt.Sprintf(format, args...)}
}

// runOn tries the claim within its timeout, and turns an abort into a verdict.
func (c *Claim) runOn(ctx context.Context, b *Bench) (answer Answer) {
	timeout := c.Timeout
	if timeout == 0 {
		timeout = 2 * time.Minute
	}

	timeout = b.scaleTimeout(timeout)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	b.ctx = ctx
	defer b.closeClaimSessions()
	defer cancel()
	defer func() {
		abort, isAborted := asAbort(recover())
		if !isAborted {
			return
		}

		answer = Answer{Verdict: Undecided, Seen: strings.Join(strings.Fields(abort.why), " ")}
		if abort.notHere {
			answer.Verdict = NotHere
		}
	}()

	answer = c.Try(b)
	if answer.Verdict == Reading && !c.hasReading(answer.Reading) {
		answer.Verdict = Undecided
		answer.Seen = strings.TrimSpace(answer.Reading + " " + answer.Seen)
		answer.Reading = ""
	}

	return answer
}

func (c *Claim) hasReading(reading string) bool {
	for _, r := range c.Readings {
		if r.Reading == reading {
			return true
		}
	}

	return false
}

func (c *Claim) isQuestion() bool { return len(c.Readings) > 0 }

// appliesTo reports whether the claim is about this major version.
func (c *Claim) appliesTo(major int) bool {
	isTooOld := c.From != 0 && major < c.From
	isTooNew := c.To != 0 && major > c.To

	return !isTooOld && !isTooNew
}

// serverCount returns the number of servers that the claim needs.
func (c *Claim) serverCount() int { return max(1, c.Servers) }

// formatRounded rounds a duration to a multiple of step, so that the recorded text is the same in every run.
func formatRounded(d, step time.Duration) string {
	return fmt.Sprintf("about %d s", int(d.Round(step)/time.Second))
}

// asAbort takes the result of recover. Any panic but that of an aborted claim is a bug, and continues.
func asAbort(recovered any) (claimAbort, bool) {
	abort, isAborted := recovered.(claimAbort)
	if recovered != nil && !isAborted {
		panic(recovered)
	}

	return abort, isAborted
}
