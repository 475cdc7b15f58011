//go:build linux

package agentjobs

import (
	"context"
	"errors"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	readInterval = time.Minute
	// maxAge is the age up to which a reading is served.
	maxAge = 3 * readInterval
	// startCheckInterval is the interval of checks whether a starting server accepts logins.
	startCheckInterval = 2 * time.Second
)

// Reader reads the jobs of the local server. It is a prometheus.Collector.
type Reader struct {
	server      *local.Server
	isAgentOn   bool
	lastReading atomic.Pointer[reading]
	// primarySince is used only by Loop. It is zero unless the server is the primary.
	primarySince time.Time
}

// reading is not changed after it is stored.
type reading struct {
	at   time.Duration
	jobs managerapi.AgentJobs
}

// New returns a Reader that has no reading until Loop runs.
func New(srv *local.Server) *Reader {
	return &Reader{server: srv, isAgentOn: isAgentOn(srv.Config.MSSQLConf, os.Getenv("MSSQL_AGENT_ENABLED"))}
}

// isAgentOn reports whether mssql.conf or the environment turns SQL Server Agent on.
func isAgentOn(conf map[string]string, variable string) bool {
	isTrue := func(value string) bool {
		isOn, err := strconv.ParseBool(strings.ToLower(strings.TrimSpace(value)))
		return err == nil && isOn
	}

	for key, value := range conf {
		if strings.EqualFold(key, "sqlagent.enabled") && isTrue(value) {
			return true
		}
	}

	return isTrue(variable)
}

// Loop reads the jobs on sessions of its own, until ctx ends. It sends nothing to a server whose Agent is off.
func (r *Reader) Loop(ctx context.Context) {
	if !r.isAgentOn {
		<-ctx.Done()
		return
	}

	outside, inside := r.server.NewSysadminSession(), r.server.NewInsideSession()
	defer outside.Close()
	defer inside.Close()

	for {
		wait := startCheckInterval
		if facts := r.server.View.Snapshot(); facts.HasAcceptedLogin && facts.Serving() {
			wait = readInterval

			r.refresh(ctx, outside, inside)
		} else {
			outside.Close()
			inside.Close()
		}

		if !r.server.Pause(ctx, wait) {
			return
		}
	}
}

// refresh reads the server's own jobs, and on the primary of a contained group also those inside the group.
func (r *Reader) refresh(ctx context.Context, outside, inside *local.SysadminSession) {
	replica := r.describeReplica()

	rows, err := readRows(ctx, outside)
	jobs := replica.jobsOf(rows)

	if r.server.Config.Contained && replica.isPrimary {
		insideRows, insideErr := readRows(ctx, inside)
		jobs = append(jobs, containedJobsOf(insideRows)...)
		err = errors.Join(err, insideErr)
	} else {
		inside.Close()
	}

	if ctx.Err() != nil {
		return
	}

	r.server.LogOnce("outcomes of SQL Server Agent jobs", err)

	result := limitJobs(jobs)
	if err != nil {
		result.Problem = err.Error()
	}

	r.lastReading.Store(&reading{at: r.server.Clock.Now().Mono, jobs: result})
}

// describeReplica returns the server's present role, and which of its runs cannot have been on a secondary.
func (r *Reader) describeReplica() replicaRole {
	cfg := r.server.Config
	if cfg.Group == "" {
		return replicaRole{isPrimary: true, runsOnlyAsPrimary: true}
	}

	// A server's own jobs also run while it is a secondary.
	record := r.server.Objects.Get().Jobs
	areJobsCopied := objectsync.Mode(cfg.ServerObjects.Jobs) != objectsync.Report && len(record.Own) == 0
	facts := r.server.View.Snapshot()
	now := r.server.Clock.Now()

	role := replicaRole{
		isPrimary:         facts.LocalKnown && facts.Local.Role == ag.RolePrimary,
		runsOnlyAsPrimary: areJobsCopied || len(cfg.Replicas) == 1,
	}

	switch {
	case !role.isPrimary:
		r.primarySince = time.Time{}
	case facts.PrimaryKnown:
		r.primarySince = now.Wall.Add(facts.PrimaryAt - now.Mono)
	case r.primarySince.IsZero(): // The server was the primary already when it first responded.
		r.primarySince = now.Wall
	}

	role.primarySince = r.primarySince

	return role
}

// readRows runs the query. It keeps the session after a refusal, because a login is expensive.
func readRows(ctx context.Context, session *local.SysadminSession) ([]mssql.Row, error) {
	conn, err := session.Open(ctx)
	if err != nil {
		return nil, err
	}

	rows, err := mssql.Rows(conn.Query(ctx, tsql.JobOutcomes()))
	if err != nil && mssql.AsError(err).Kind != ag.ErrMsg {
		session.Close()
	}

	return rows, err
}

// Report returns the last reading, or says why there is no recent one. The caller must not change its jobs.
func (r *Reader) Report() *managerapi.AgentJobs {
	last := r.lastReading.Load()

	switch {
	case !r.isAgentOn:
		return &managerapi.AgentJobs{IsAgentOff: true}
	case last == nil || r.server.Clock.Now().Mono-last.at > maxAge:
		return &managerapi.AgentJobs{Problem: "the instance manager has no recent reading of the jobs"}
	}

	return new(last.jobs)
}
