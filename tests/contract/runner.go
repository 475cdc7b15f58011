//go:build !windows

package contract

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Runner tries claims. Sites of three servers are used again and again, because a real server
// takes its time to start.
type Runner struct {
	lab   Lab
	slots chan *Bench // nil is a place for a site that is not there yet
}

const siteSize = 3

// NewRunner tries claims in a laboratory.
func NewRunner(lab Lab) *Runner {
	r := &Runner{lab: lab, slots: make(chan *Bench, lab.Sites())}
	for range lab.Sites() {
		r.slots <- nil
	}

	return r
}

const (
	startTime = 10 * time.Minute // of real servers that pull an image first
	tidyTime  = 3 * time.Minute
)

// start makes servers and prepares them.
func (r *Runner) start(ctx context.Context, n int, fresh bool, env ...string) (b *Bench, err error) {
	ctx, cancel := context.WithTimeout(ctx, startTime)
	defer cancel()

	site, err := r.lab.Start(ctx, n, env...)
	if err != nil {
		return nil, err
	}

	b = &Bench{Servers: site.Servers(), site: site, slow: r.lab.Slowness(), ctx: ctx, eyes: map[int]*Session{}}
	defer func() {
		if s, ok := recover().(stuck); ok {
			b, err = nil, errors.Join(errors.New(s.why), b.close(ctx))
		}
	}()

	if !fresh {
		b.prepare()
		b.hangUp()
	}

	return b, nil
}

func (b *Bench) close(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), tidyTime)
	defer cancel()
	b.closeEyes()

	return b.site.Close(ctx)
}

// Ask tries one claim on servers that are free. Settings are those of a claim's other reading, and
// only for the simulator.
func (r *Runner) Ask(ctx context.Context, c *Claim, settings ...string) (Answer, error) {
	slot := <-r.slots
	if err := ctx.Err(); err != nil {
		r.slots <- slot
		return Answer{}, err
	}

	if c.Own || c.Fresh || len(c.Env)+len(settings) > 0 {
		defer func() { r.slots <- slot }()

		if slot != nil && r.lab.Sites() == 1 { // no memory for both
			err := slot.close(ctx)
			slot = nil

			if err != nil {
				return Answer{}, err
			}
		}

		env := c.Env
		if len(settings) > 0 {
			env = append(env[:len(env):len(env)], "MSSQLSIM_READINGS="+strings.Join(settings, ","))
		}

		b, err := r.start(ctx, c.needs(), c.Fresh, env...)
		if err != nil {
			return Answer{}, err
		}

		a := c.ask(ctx, b)

		return a, b.close(ctx)
	}

	if slot == nil {
		var err error
		if slot, err = r.start(ctx, siteSize, false); err != nil {
			r.slots <- nil
			return Answer{}, err
		}
	}

	a := c.ask(ctx, slot)
	tidy, cancel := context.WithTimeout(ctx, tidyTime)
	defer cancel()

	if err := slot.tidy(tidy); err != nil {
		err = slot.close(ctx)
		r.slots <- nil

		return a, err
	}

	r.slots <- slot

	return a, nil
}

// Close ends all servers.
func (r *Runner) Close(ctx context.Context) error {
	var errs []error
	for range cap(r.slots) {
		if b := <-r.slots; b != nil {
			errs = append(errs, b.close(ctx))
		}
	}

	return errors.Join(append(errs, r.lab.Close())...)
}

// Subject is the server that the claims were tried on.
type Subject struct {
	// Version is SERVERPROPERTY('ProductVersion').
	Version string `json:"version"`
	Edition string `json:"edition"`
	// Simulated: it is the project's test double, and proves nothing about SQL Server.
	Simulated bool `json:"simulated"`
}

// Major version.
func (s Subject) Major() int {
	n, _, _ := strings.Cut(s.Version, ".")
	major, _ := strconv.Atoi(n)

	return major
}

// Name for people.
func (s Subject) Name() string {
	if s.Simulated {
		return "simulator " + s.year()
	}

	return s.year() + " (" + s.Version + ")"
}

func (s Subject) year() string {
	if y, ok := map[int]string{14: "2017", 15: "2019", 16: "2022", 17: "2025"}[s.Major()]; ok {
		return y
	}

	return s.Version
}

// Subject asks a server who it is.
func (r *Runner) Subject(ctx context.Context) (Subject, error) {
	var s Subject

	a, err := r.Ask(ctx, &Claim{Try: func(b *Bench) Answer {
		s.Version = b.Get(0, tsql.ProductVersion())
		s.Edition = b.Get(0, "SELECT CONVERT(nvarchar(128), SERVERPROPERTY('Edition'))")
		// Only a server that says that it has no such procedure is no simulator.
		const noSuchProcedure = 2812
		s.Simulated = !b.Try(0, "EXEC mssqlsim.fault @kind = N'none'").Has(noSuchProcedure)

		return Answer{Verdict: Holds}
	}})
	if err == nil && a.Verdict != Holds {
		err = fmt.Errorf("ask the server who it is: %s", a.Seen)
	}

	return s, err
}
