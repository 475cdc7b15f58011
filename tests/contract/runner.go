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

// Runner tries claims. It reuses benches of three servers, because a real server is slow to start.
type Runner struct {
	lab Lab
	// freeBenches has an entry for each bench that is not in use. A bench occupies one of the laboratory's sites. A nil
	// entry is room for a bench that is not started yet.
	freeBenches chan *Bench
}

const sharedBenchSize = 3

// NewRunner tries claims in a laboratory.
func NewRunner(lab Lab) *Runner {
	r := &Runner{lab: lab, freeBenches: make(chan *Bench, lab.Sites())}
	for range lab.Sites() {
		r.freeBenches <- nil
	}

	return r
}

const (
	// startTimeout leaves time to pull an image.
	startTimeout   = 10 * time.Minute
	cleanupTimeout = 3 * time.Minute
)

// startBench starts n servers, and prepares them for groups unless fresh is set.
func (r *Runner) startBench(ctx context.Context, n int, fresh bool, env ...string) (b *Bench, err error) {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()

	site, err := r.lab.Start(ctx, n, env...)
	if err != nil {
		return nil, err
	}

	b = &Bench{
		Servers:        site.Servers(),
		site:           site,
		slowness:       r.lab.Slowness(),
		ctx:            ctx,
		sharedSessions: map[int]*Session{},
	}
	defer func() {
		if s, ok := asAbort(recover()); ok {
			err = errors.Join(errors.New(s.why), b.close(ctx))
			b = nil
		}
	}()

	if !fresh {
		b.prepareServers()
		b.closeClaimSessions()
	}

	return b, nil
}

func (b *Bench) close(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupTimeout)
	defer cancel()
	b.closeSharedSessions()

	return b.site.Close(ctx)
}

// Ask tries one claim as soon as a bench is free. settings, each a [Choice.Setting], tell the simulator how to behave.
func (r *Runner) Ask(ctx context.Context, c *Claim, settings ...string) (Answer, error) {
	shared := <-r.freeBenches
	if err := ctx.Err(); err != nil {
		r.freeBenches <- shared
		return Answer{}, err
	}

	needsOwnServers := c.Dedicated || c.Fresh || len(c.Env)+len(settings) > 0
	if needsOwnServers {
		defer func() { r.freeBenches <- shared }()

		if shared != nil && r.lab.Sites() == 1 { // There is not enough memory for two benches.
			err := shared.close(ctx)
			shared = nil

			if err != nil {
				return Answer{}, err
			}
		}

		env := c.Env
		if len(settings) > 0 {
			env = append(env[:len(env):len(env)], "MSSQLSIM_READINGS="+strings.Join(settings, ","))
		}

		dedicated, err := r.startBench(ctx, c.serverCount(), c.Fresh, env...)
		if err != nil {
			return Answer{}, err
		}

		answer := c.runOn(ctx, dedicated)

		return answer, dedicated.close(ctx)
	}

	if shared == nil {
		const fresh = false

		var err error
		if shared, err = r.startBench(ctx, sharedBenchSize, fresh); err != nil {
			r.freeBenches <- nil
			return Answer{}, err
		}
	}

	answer := c.runOn(ctx, shared)
	cleanupCtx, cancel := context.WithTimeout(ctx, cleanupTimeout)
	defer cancel()

	// Servers that cannot be reset are discarded. The next claim starts new ones.
	if err := shared.resetServers(cleanupCtx); err != nil {
		err = shared.close(ctx)
		r.freeBenches <- nil

		return answer, err
	}

	r.freeBenches <- shared

	return answer, nil
}

// Close ends all servers.
func (r *Runner) Close(ctx context.Context) error {
	var errs []error
	for range cap(r.freeBenches) {
		if b := <-r.freeBenches; b != nil {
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
	// Simulated is set for the project's simulator, whose answers prove nothing about SQL Server.
	Simulated bool `json:"simulated"`
}

// Major returns the major version, such as 16 for SQL Server 2022.
func (s Subject) Major() int {
	n, _, _ := strings.Cut(s.Version, ".")
	major, _ := strconv.Atoi(n)

	return major
}

// Name returns the server's name in reports, such as "simulator 2022".
func (s Subject) Name() string {
	if s.Simulated {
		return "simulator " + s.releaseYear()
	}

	return s.releaseYear() + " (" + s.Version + ")"
}

// headline says what a run of the claims is about.
func (s Subject) headline() string {
	if s.Simulated {
		return "Claims on the SIMULATED SQL Server " + s.releaseYear() + "; a pass proves nothing about SQL Server"
	}

	return "Claims on SQL Server " + s.Name() + ", " + s.Edition
}

func (s Subject) releaseYear() string {
	if y, ok := map[int]string{14: "2017", 15: "2019", 16: "2022", 17: "2025"}[s.Major()]; ok {
		return y
	}

	return s.Version
}

// Subject reads the version and edition of the laboratory's servers, and whether they are simulated.
func (r *Runner) Subject(ctx context.Context) (Subject, error) {
	var s Subject

	a, err := r.Ask(ctx, &Claim{Try: func(b *Bench) Answer {
		s.Version = b.Get(0, tsql.ProductVersion())
		s.Edition = b.Get(0, "SELECT CONVERT(nvarchar(128), SERVERPROPERTY('Edition'))")
		// A server counts as real only if it reports that the simulator's procedure does not exist.
		const noSuchProcedure = 2812
		s.Simulated = !b.Try(0, "EXEC mssqlsim.fault @kind = N'none'").HasError(noSuchProcedure)

		return Answer{Verdict: Holds}
	}})
	if err == nil && a.Verdict != Holds {
		err = fmt.Errorf("ask the server who it is: %s", a.Seen)
	}

	return s, err
}
