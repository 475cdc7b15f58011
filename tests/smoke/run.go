package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/sandbox"
)

// stepLimit ends a step whose commands have not ended by their own time limits.
const stepLimit = 40 * time.Minute

// run is one smoke test.
type run struct {
	*sandbox.Sandbox
	writers, commits int
	// scratch is a private directory. It holds the recovery key, and is no part of the report.
	scratch string
	report  report

	// current is the group that the steps share, and groups counts those that were created.
	current string
	groups  int
	// suspect is true if a step has failed since the group was last seen healthy.
	suspect bool
}

// all runs the steps, and writes the report after each, so that it also exists when the program is killed.
func (r *run) all(ctx context.Context, steps []step) error {
	for _, s := range steps {
		r.report.results = append(r.report.results, result{step: s, outcome: notRun, why: "the test was interrupted"})
	}

	if err := r.report.write(); err != nil {
		return err
	}

	for i, s := range steps {
		select {
		case <-ctx.Done():
			return nil // the report says so
		default:
		}

		fmt.Fprintf(r.Streams.Out, "== %d/%d %s\n", i+1, len(steps), s.title)

		res := &r.report.results[i]
		if j := slices.IndexFunc(r.report.results[:i], func(e result) bool {
			return e.outcome != passed && slices.Contains(s.needs, e.name)
		}); j >= 0 {
			res.why = "it needs the step " + steps[j].name
		} else {
			r.one(ctx, res, i == len(steps)-1)
		}

		if res.outcome != passed {
			fmt.Fprintf(r.Streams.Out, "%s: %s\n", res.outcome, r.report.redact.RedactText([]byte(res.why)))
		}

		if err := r.report.write(); err != nil {
			return err
		}
	}

	return nil
}

func (r *run) one(ctx context.Context, res *result, last bool) {
	limited, cancel := context.WithTimeout(ctx, stepLimit)
	defer cancel()
	a := &attempt{run: r, ctx: limited, name: res.name, log: &transcript{}}
	begin := time.Now()

	outcome, why := a.try(res.run)
	res.took = time.Since(begin)
	if ctx.Err() == nil {
		res.outcome = outcome
		res.why = why
	}

	r.suspect = r.suspect || outcome == failed

	// The state is saved also after an interrupt, which is how a step that hangs usually ends.
	a.ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), 5*time.Minute)
	defer cancel()

	if r.Client != nil {
		a.learnSecrets()
		a.noteRefusedStatements()

		if outcome == failed || last {
			r.report.add(res.name+"/commands.log", a.log.bytes())
			_ = r.report.write() // for a user who does not wait; the next write reports a failure
			fmt.Fprintln(r.Streams.Out, "collecting logs for the report")
			a.collect()
		}
	}

	r.report.add(res.name+"/commands.log", a.log.bytes())
}
