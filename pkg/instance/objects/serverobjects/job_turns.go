//go:build linux

package serverobjects

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// enableJobs enables the named jobs, which were enabled on the previous primary, and marks them as enabled in
// localJobs. It continues after a failure, and returns the names of the jobs that failed.
func enableJobs(
	ctx context.Context,
	conn mssql.Conn,
	localJobs *serverJobs,
	jobNames []string,
) (failed []string, err error) {
	for i := range localJobs.jobs {
		job := &localJobs.jobs[i]
		if job.Enabled || !slices.Contains(jobNames, job.Name) {
			continue
		}

		if jobErr := enableJob(ctx, conn, *job); jobErr != nil {
			failed = append(failed, job.Name)
			err = cmp.Or(err, jobErr)

			continue
		}

		job.Enabled = true
	}

	if err != nil {
		err = fmt.Errorf("enable jobs that ran on the last primary (%s): %w", objectsync.JoinNames(failed), err)
	}

	return failed, err
}

// enableJob enables a job. It also starts a job that is scheduled to start with SQL Server Agent, because
// the job has missed that event.
func enableJob(ctx context.Context, conn mssql.Conn, job ag.Job) error {
	err := conn.Exec(ctx, tsql.EnableJob(job.Name, true))
	if err == nil && objectsync.StartsWithAgent(job) {
		err = startJob(ctx, conn, job.Name)
	}

	return err
}

// enableJobsOncePromoted waits until the server is the primary, and enables the jobs that ran on the last one. The next
// round would do that too, but by then it could undo that a client has disabled one of them. That round is left to
// enable the jobs that fail here, and those that start with SQL Server Agent, which need their databases at once.
func (jc *jobCopier) enableJobsOncePromoted(ctx context.Context, conn mssql.Conn) error {
	jobRecord, messageRecord := jc.jobRecords()

	var names []string
	for _, job := range jc.state.lastReading.jobs {
		if slices.Contains(jobRecord.JobsToEnable, job.Name) && !objectsync.StartsWithAgent(job) {
			names = append(names, job.Name)
		}
	}

	if len(names) == 0 {
		return nil
	}

	if err := awaitPrimaryRole(ctx, conn, jc.Server); err != nil {
		return err
	}

	localJobs, err := readJobs(ctx, conn)
	if err != nil {
		return err
	}

	jc.state.primaryJobsDisabled = false
	failed, err := enableJobs(ctx, conn, &localJobs, names)
	jc.state.lastReading = localJobs

	jobRecord.JobsToEnable = slices.DeleteFunc(slices.Clone(jobRecord.JobsToEnable), func(name string) bool {
		return slices.Contains(names, name) && !slices.Contains(failed, name)
	})

	return errors.Join(err, jc.saveJobRecords(jobRecord, messageRecord))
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
func (jc *jobCopier) disablePrimaryOnlyJobs(ctx context.Context, session *local.SysadminSession) error {
	jobRecord, messageRecord := jc.jobRecords()
	// Jobs are not copied, or not yet, so none is disabled. Only record that this server has been a secondary.
	if !jobRecord.CopyingHasBegun || jc.jobMode() == objectsync.Report {
		jobRecord.WasSecondary = true
		jc.state.primaryJobsDisabled = true

		return jc.saveJobRecords(jobRecord, messageRecord)
	}

	conn, err := session.Open(ctx)
	if err != nil {
		return err
	}

	localJobs, err := readJobs(ctx, conn)
	if err == nil {
		err = jc.disableJobs(ctx, conn, localJobs, jobRecord, messageRecord, jc.state.primaryJobs)
	}

	jc.state.primaryJobsDisabled = err == nil

	return err
}

// disableJobs disables the jobs that must run only on the primary. It records them first, so that a
// promotion can enable them again.
func (jc *jobCopier) disableJobs(
	ctx context.Context,
	conn mssql.Conn,
	localJobs serverJobs,
	jobRecord, messageRecord objectsync.Record,
	primaryJobs []ag.Job,
) error {
	jobRecord, namesToDisable := objectsync.PlanJobsOnSecondary(localJobs.jobs, jobRecord, primaryJobs)
	jobRecord.WasSecondary = true // a promotion must enable the jobs
	if err := jc.saveJobRecords(jobRecord, messageRecord); err != nil {
		return err
	}

	var refused []string
	var firstErr error
	for _, name := range namesToDisable {
		if err := conn.Exec(ctx, tsql.EnableJob(name, false)); err != nil {
			refused = append(refused, name)
			firstErr = cmp.Or(firstErr, err)
		}
	}

	if firstErr != nil {
		return fmt.Errorf("disable jobs that run on the primary only (%s): %w", objectsync.JoinNames(refused), firstErr)
	}

	return nil
}
