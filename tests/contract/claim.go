//go:build !windows

package contract

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// Verdict is what came of a claim.
type Verdict string

// The verdicts. A question has a reading instead of an answer that is right or wrong.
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

// Claim is a sentence about SQL Server that a client can check.
type Claim struct {
	// ID names it in test runs and in the stored results.
	ID string
	// Says is the sentence, or the question.
	Says string
	// Source: who says so, or who asks.
	Source string
	// Servers that it needs; 0 is 1.
	Servers int
	// From and To are major versions: 15 is 2019, 16 is 2022, 17 is 2025. 0 is any.
	From, To int
	// Within bounds it; 0 is two minutes.
	Within time.Duration
	// Env is given to its servers, which are then its own. "2:NAME=value" is for server 2 only.
	Env []string
	// Own: it changes its servers for good, so that they are its own.
	Own bool
	// Fresh: as Own, and no client has logged in to them before.
	Fresh bool
	// Readings makes it a question: these are the answers.
	Readings []Choice
	// Unsimulated says what the simulator lacks for it. It has to fail there, until it is mended.
	Unsimulated string
	// Try finds out.
	Try func(*Bench) Answer
}

// Choice is a reading of a fact that is not confirmed, and what the simulator is told to behave
// so. The first is its working assumption, and its default until a real server has answered.
type Choice struct {
	Reading string
	// Setting is Name=value of MSSQLSIM_READINGS; empty where the simulator knows one reading only.
	Setting string
}

// either makes an answer of a fact.
func either(holds bool, format string, args ...any) Answer {
	v := Differs
	if holds {
		v = Holds
	}

	return Answer{Verdict: v, Seen: fmt.Sprintf(format, args...)}
}

// refused holds when the server answered with this error.
func refused(r Reply, number int32) Answer { return either(r.Has(number), "%v", r) }

// reads makes an answer of a question.
func reads(reading string, format string, args ...any) Answer {
	return Answer{Verdict: Reading, Reading: reading, Seen: fmt.Sprintf(format, args...)}
}

// ask tries the claim within its time.
func (c *Claim) ask(ctx context.Context, b *Bench) (a Answer) {
	within := c.Within
	if within == 0 {
		within = 2 * time.Minute
	}

	within = b.longer(within)
	ctx, cancel := context.WithTimeout(ctx, within)
	b.ctx = ctx
	defer b.hangUp()
	defer cancel()
	defer func() {
		p := recover()
		if p == nil {
			return
		}

		s, ok := p.(stuck)
		if !ok {
			panic(p)
		}

		a = Answer{Verdict: Undecided, Seen: strings.Join(strings.Fields(s.why), " ")}
		if s.notHere {
			a.Verdict = NotHere
		}
	}()

	a = c.Try(b)
	if a.Verdict == Reading && !c.knows(a.Reading) {
		a.Verdict = Undecided
		a.Seen = strings.TrimSpace(a.Reading + " " + a.Seen)
		a.Reading = ""
	}

	return a
}

func (c *Claim) knows(reading string) bool {
	for _, r := range c.Readings {
		if r.Reading == reading {
			return true
		}
	}

	return false
}

func (c *Claim) question() bool { return len(c.Readings) > 0 }

// applies tells whether the claim is about this major version.
func (c *Claim) applies(major int) bool {
	return (c.From == 0 || major >= c.From) && (c.To == 0 || major <= c.To)
}

// needs is how many servers it needs.
func (c *Claim) needs() int { return max(1, c.Servers) }
