//go:build linux

package serverobjects

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Each server has its own change data capture jobs with their own settings. A new primary needs those of the previous
// primary: without a capture job changes are missed, and a cleanup job with a shorter retention deletes changes that
// consumers still need.

// lastCapture returns the recorded change data capture jobs of the most recent primary.
func (jc *jobCopier) lastCapture() objectsync.Capture {
	if o := jc.Objects.Get(); o.Group == jc.Config.UID {
		return o.Capture
	}

	return objectsync.Capture{}
}

// saveCapture stores the change data capture jobs on the volume, if they are known and have changed.
func (jc *jobCopier) saveCapture(capture objectsync.Capture) error {
	if !capture.Known || reflect.DeepEqual(capture, jc.lastCapture()) {
		return nil
	}

	return jc.Objects.Update(func(o *volume.Objects) {
		o.SetOwner(jc.Config.UID)
		o.Capture = capture
	})
}

// setUpChangeCapture sets up and starts the change data capture jobs on a new primary.
func (jc *jobCopier) setUpChangeCapture(ctx context.Context, conn mssql.Conn, localJobs serverJobs) error {
	if jc.Config.Contained {
		return nil // the group's msdb has these jobs, and a database must not get a second capture job
	}

	var errs []error
	if len(localJobs.notOnline) > 0 {
		errs = append(errs, fmt.Errorf("change data capture waits for databases that cannot be used yet: %s",
			objectsync.JoinNames(localJobs.notOnline)))
	}

	for _, database := range localJobs.capturedDatabases {
		if err := jc.captureIn(ctx, conn, localJobs, database); err != nil {
			errs = append(errs, fmt.Errorf("run the jobs of change data capture in database %s: %w", database, err))
		}
	}

	return errors.Join(errs...)
}

// captureIn sets up the two jobs of change data capture for one database on a new primary: the capture job and the
// cleanup job. It leaves the session in master.
func (jc *jobCopier) captureIn(ctx context.Context, conn mssql.Conn, localJobs serverJobs, database string) error {
	// Open the database first: a job that starts while the database is unavailable fails and is not retried.
	if err := conn.Exec(ctx, tsql.Open(database)); err != nil {
		return err
	}

	captureJobName, cleanupJobName := objectsync.CaptureJobs(slices.Collect(maps.Keys(localJobs.enabled)), database)
	err := jc.setUpCaptureJob(ctx, conn, localJobs, database, captureJobName)
	err = errors.Join(err, jc.setUpCleanupJob(ctx, conn, localJobs, database, cleanupJobName))

	return errors.Join(err, conn.Exec(ctx, tsql.Open("master")))
}

// setUpCaptureJob makes the capture job of a database run on this new primary. An empty jobName means that the job is
// missing, so it is created. An existing job gets the previous primary's settings, if those are known, and is started
// if it is enabled.
func (jc *jobCopier) setUpCaptureJob(
	ctx context.Context,
	conn mssql.Conn,
	localJobs serverJobs,
	database, jobName string,
) error {
	want, known := jc.lastCapture().Job(database, tsql.CaptureJob)
	if jobName == "" {
		return conn.Exec(ctx, tsql.AddCaptureJob(want))
	}

	if known {
		if err := updateCaptureJob(ctx, conn, localJobs, want); err != nil {
			return err
		}
	}

	if !localJobs.enabled[jobName] || slices.Contains(localJobs.running, jobName) {
		return nil
	}

	return startJob(ctx, conn, jobName) // the job stopped when this server last lost the primary role
}

// setUpCleanupJob configures a database's cleanup job of change data capture as it was on the previous primary.
// Otherwise the job could delete changes that were to be kept. An empty jobName means that this server has no such job.
func (jc *jobCopier) setUpCleanupJob(
	ctx context.Context,
	conn mssql.Conn,
	localJobs serverJobs,
	database, jobName string,
) error {
	enable := false
	switch step, want := jc.lastCapture().Cleanup(database, jobName != ""); step {
	case objectsync.CleanupStays:
		return nil
	case objectsync.CleanupUnknown:
		want.Retention = 4320 // SQL Server's default of three days, as an example in the message

		return fmt.Errorf("old changes are not deleted, because it is not known for how long the last primary kept "+
			"them. Run this on the new one, with your number of minutes: %s",
			strings.ReplaceAll(tsql.WithoutName(tsql.AddCaptureJob(want)), "\n", " "))
	case objectsync.CleanupAdd:
		return conn.Exec(ctx, tsql.AddCaptureJob(want))
	case objectsync.CleanupEnable:
		enable = true

		if err := updateCaptureJob(ctx, conn, localJobs, want); err != nil {
			return err
		}

	case objectsync.CleanupDisable: // enable stays false
	}

	if localJobs.enabled[jobName] == enable {
		return nil
	}

	jc.Log.Info("Cleanup of change data capture is as on the last primary", "database", database, "enabled", enable)

	return conn.Exec(ctx, tsql.EnableJob(jobName, enable))
}

// updateCaptureJob gives an existing job of change data capture the wanted settings, unless it has them already.
func updateCaptureJob(ctx context.Context, conn mssql.Conn, localJobs serverJobs, want ag.CaptureJob) error {
	current, _ := objectsync.Capture{Jobs: localJobs.captureJobs}.Job(want.Database, want.Kind)

	// Leave these two fields out of the comparison: they are not settings that the statement changes.
	current.Database = want.Database
	current.Disabled = want.Disabled
	if current == want {
		return nil
	}

	return conn.Exec(ctx, tsql.ChangeCaptureJob(want))
}
