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

// Job returns a database's job of this kind, "capture" or "cleanup". If there is none, it returns a job with SQL
// Server's default settings, and false.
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

// Cleanup returns what a new primary does about a database's cleanup job, and the settings for that job. No changes may
// be deleted that the last primary would have kept. existsHere is true if the new primary has such a job.
func (c Capture) Cleanup(database string, existsHere bool) (CleanupStep, ag.CaptureJob) {
	want, existedOnLastPrimary := c.Job(database, "cleanup")
	ranOnLastPrimary := existedOnLastPrimary && !want.Disabled

	switch {
	case !c.Known && !existsHere:
		return CleanupUnknown, want
	case !c.Known, !existsHere && !ranOnLastPrimary:
		return CleanupStays, want
	case !existsHere:
		return CleanupAdd, want
	case ranOnLastPrimary:
		return CleanupEnable, want
	}

	return CleanupDisable, want
}

// CaptureJobs returns the names of a database's capture and cleanup jobs among the jobs of a server. A name is "" if
// that job is missing.
func CaptureJobs(jobs []string, database string) (capture, cleanup string) {
	findJob := func(kind string) string {
		name := capturePrefix + database + "_" + kind
		for _, job := range jobs {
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
