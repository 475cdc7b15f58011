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

// rememberCapture stores the change data capture jobs on the volume, if they are known and have changed.
func (jc *jobCopier) rememberCapture(capture objectsync.Capture) error {
	if !capture.Known || reflect.DeepEqual(capture, jc.lastCapture()) {
		return nil
	}

	return jc.Objects.Update(func(o *volume.Objects) {
		o.SetOwner(jc.Config.UID)
		o.Capture = capture
	})
}

// setUpChangeCapture sets up and starts the change data capture jobs on a new primary.
func (jc *jobCopier) setUpChangeCapture(ctx context.Context, conn mssql.Conn, seen serverJobs) error {
	if jc.Config.Contained {
		return nil // the group's msdb has these jobs, and a database must not get a second capture job
	}

	var errs []error
	if len(seen.notOnline) > 0 {
		errs = append(errs, fmt.Errorf("change data capture waits for databases that cannot be used yet: %s",
			objectsync.JoinNames(seen.notOnline)))
	}

	for _, database := range seen.captured {
		if err := jc.captureIn(ctx, conn, seen, database); err != nil {
			errs = append(errs, fmt.Errorf("run the jobs of change data capture in database %s: %w", database, err))
		}
	}

	return errors.Join(errs...)
}

// captureIn sets up the capture job and the cleanup job of one database.
func (jc *jobCopier) captureIn(ctx context.Context, conn mssql.Conn, seen serverJobs, database string) error {
	// Open the database first: a job that starts while the database is unavailable fails and is not retried.
	if err := conn.Exec(ctx, tsql.Open(database)); err != nil {
		return err
	}

	capture, cleanup := objectsync.CaptureJobs(slices.Collect(maps.Keys(seen.enabled)), database)
	err := jc.setUpCaptureJob(ctx, conn, seen, database, capture)
	err = errors.Join(err, jc.setUpCleanupJob(ctx, conn, seen, database, cleanup))

	return errors.Join(err, conn.Exec(ctx, tsql.Open("master")))
}

// setUpCaptureJob creates the capture job of a database, or updates it and starts it if it is enabled. It does so even
// if the previous primary's settings are unknown.
func (jc *jobCopier) setUpCaptureJob(
	ctx context.Context,
	conn mssql.Conn,
	seen serverJobs,
	database, job string,
) error {
	want, known := jc.lastCapture().Job(database, tsql.CaptureJob)
	if job == "" {
		return conn.Exec(ctx, tsql.AddCaptureJob(want))
	}

	if known {
		if err := updateCaptureJob(ctx, conn, seen, want); err != nil {
			return err
		}
	}

	if !seen.enabled[job] || slices.Contains(seen.running, job) {
		return nil
	}

	return startJob(ctx, conn, job) // the job stopped when this server last lost the primary role
}

// setUpCleanupJob configures the cleanup job of a database as on the previous primary, so that it deletes no
// change that was to be kept.
func (jc *jobCopier) setUpCleanupJob(
	ctx context.Context,
	conn mssql.Conn,
	seen serverJobs,
	database, job string,
) error {
	enable := false
	switch step, want := jc.lastCapture().Cleanup(database, job != ""); step {
	case objectsync.CleanupStays:
		return nil
	case objectsync.CleanupUnknown:
		want.Retention = 4320

		return fmt.Errorf("old changes are not deleted, because it is not known for how long the last primary kept "+
			"them. Run this on the new one, with your number of minutes: %s",
			strings.ReplaceAll(tsql.AddCaptureJob(want), "\n", " "))
	case objectsync.CleanupAdd:
		return conn.Exec(ctx, tsql.AddCaptureJob(want))
	case objectsync.CleanupEnable:
		enable = true

		if err := updateCaptureJob(ctx, conn, seen, want); err != nil {
			return err
		}
	case objectsync.CleanupDisable:
	}

	if seen.enabled[job] == enable {
		return nil
	}

	jc.Log.Info("Cleanup of change data capture is as on the last primary", "database", database, "enabled", enable)

	return conn.Exec(ctx, tsql.EnableJob(job, enable))
}

// updateCaptureJob gives an existing job the settings that it had on the previous primary.
func updateCaptureJob(ctx context.Context, c mssql.Conn, seen serverJobs, want ag.CaptureJob) error {
	here, _ := objectsync.Capture{Jobs: seen.capture}.Job(want.Database, want.Kind)

	here.Database = want.Database
	here.Disabled = want.Disabled
	if here == want {
		return nil
	}

	return c.Exec(ctx, tsql.ChangeCaptureJob(want))
}
