//go:build linux

package serverobjects

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// enableJobs enables the jobs in waiting, which were enabled on the previous primary. It returns the
// names of those that failed.
func enableJobs(ctx context.Context, c mssql.Conn, seen *serverJobs, waiting []string) (rest []string, err error) {
	for i := range seen.jobs {
		j := &seen.jobs[i]
		if j.Enabled || !slices.Contains(waiting, j.Name) {
			continue
		}

		if one := enableJob(ctx, c, *j); one != nil {
			rest = append(rest, j.Name)
			err = cmp.Or(err, one)

			continue
		}

		j.Enabled = true
	}

	if err != nil {
		err = fmt.Errorf("enable jobs that ran on the last primary (%s): %w", objectsync.Some(rest), err)
	}

	return rest, err
}

// enableJob enables a job. It also starts a job that is scheduled to start with SQL Server Agent, because
// the job has missed that event.
func enableJob(ctx context.Context, c mssql.Conn, j ag.Job) error {
	err := c.Exec(ctx, tsql.EnableJob(j.Name, true))
	if err == nil && objectsync.StartsWithAgent(j) {
		err = startJob(ctx, c, j.Name)
	}

	return err
}

// startJob starts a job. It returns no error if the job is already running or SQL Server Agent is not running.
func startJob(ctx context.Context, c mssql.Conn, name string) error {
	err := c.Exec(ctx, tsql.StartJob(name))
	if mssql.AsError(err).Has(ag.MsgJobNotStarted) {
		return nil
	}

	return err
}

// disablePrimaryOnlyJobs disables the jobs that must run only on the primary. The copy loop calls it as soon as this
// server is not the primary.
func (jc *jobCopier) disablePrimaryOnlyJobs(ctx context.Context, s *local.SysadminSession) error {
	jobs, messages := jc.jobRecords()
	if !jobs.Begun || jc.jobMode() == objectsync.Report {
		jobs.Follows = true
		jc.state.primaryJobsDisabled = true

		return jc.rememberJobs(jobs, messages)
	}

	c, err := s.Open(ctx)
	if err != nil {
		return err
	}

	seen, err := readJobs(ctx, c)
	if err == nil {
		err = jc.disableJobs(ctx, c, seen, jobs, messages, jc.state.primaryJobs)
	}

	jc.state.primaryJobsDisabled = err == nil

	return err
}

// disableJobs disables the jobs that must run only on the primary. It records them first, so that a
// promotion can enable them again.
func (jc *jobCopier) disableJobs(
	ctx context.Context,
	c mssql.Conn,
	seen serverJobs,
	jobs, messages objectsync.Record,
	primary []ag.Job,
) error {
	jobs, disable := objectsync.Rest(seen.jobs, jobs, primary)
	jobs.Follows = true
	if err := jc.rememberJobs(jobs, messages); err != nil {
		return err
	}

	var refused []string
	var why error
	for _, name := range disable {
		if err := c.Exec(ctx, tsql.EnableJob(name, false)); err != nil {
			refused = append(refused, name)
			why = cmp.Or(why, err)
		}
	}

	if why != nil {
		return fmt.Errorf("disable jobs that run on the primary only (%s): %w", objectsync.Some(refused), why)
	}

	return nil
}
