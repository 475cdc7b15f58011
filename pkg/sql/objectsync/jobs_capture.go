package objectsync

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// capturePrefix begins the names of the jobs of change data capture, which each server creates for itself.
const capturePrefix = "cdc."

// Capture is what a primary has reported about its jobs of change data capture. Known is false if no primary has
// reported yet.
type Capture struct {
	Known bool            `json:"known,omitempty"`
	Jobs  []ag.CaptureJob `json:"jobs,omitempty"`
}

// Job returns one of the two jobs of change data capture that the primary has reported for a database. kind is
// "capture" or "cleanup". If there is no such job, it returns false and a job without settings, which stands for
// SQL Server's defaults.
func (c Capture) Job(database, kind string) (ag.CaptureJob, bool) {
	for _, job := range c.Jobs {
		if strings.EqualFold(job.Database, database) && job.Kind == kind {
			return job, true
		}
	}

	return ag.CaptureJob{Database: database, Kind: kind}, false
}

// CleanupStep is what a new primary does about the job that deletes old changes.
type CleanupStep int

const (
	// CleanupStays changes nothing.
	CleanupStays CleanupStep = iota
	// CleanupUnknown means that the job is missing, and that it is unknown how long the last primary kept changes.
	CleanupUnknown
	// CleanupAdd creates the job with the settings of the last primary.
	CleanupAdd
	// CleanupEnable lets the existing job run with the settings of the last primary.
	CleanupEnable
	// CleanupDisable keeps the existing job from running, because none was running on the last primary.
	CleanupDisable
)

// Cleanup decides what a new primary does about a database's cleanup job, which deletes old rows of change data
// capture. It returns the step and the settings for the job. c is what the last primary reported; c.Known is false if
// there is no report. The new primary must not delete rows that the last primary would have kept.
func (c Capture) Cleanup(database string, existsOnNewPrimary bool) (CleanupStep, ag.CaptureJob) {
	settings, existedOnLastPrimary := c.Job(database, "cleanup")
	ranOnLastPrimary := existedOnLastPrimary && !settings.Disabled

	switch {
	case !c.Known && !existsOnNewPrimary:
		return CleanupUnknown, settings
	case !c.Known, !existsOnNewPrimary && !ranOnLastPrimary:
		return CleanupStays, settings
	case !existsOnNewPrimary:
		return CleanupAdd, settings
	case ranOnLastPrimary:
		return CleanupEnable, settings
	}

	return CleanupDisable, settings
}

// CaptureJobs finds the two jobs of change data capture for a database among a server's job names. SQL Server
// names them "cdc.DATABASE_capture" and "cdc.DATABASE_cleanup". A result is "" if that job is missing.
func CaptureJobs(jobNames []string, database string) (capture, cleanup string) {
	findJob := func(kind string) string {
		name := capturePrefix + database + "_" + kind
		for _, job := range jobNames {
			// If the name was taken, SQL Server has appended a period and an identifier.
			hasSuffix := len(job) > len(name) && strings.EqualFold(job[:len(name)+1], name+".")
			if strings.EqualFold(job, name) || hasSuffix {
				return job
			}
		}

		return ""
	}

	return findJob("capture"), findJob("cleanup")
}
