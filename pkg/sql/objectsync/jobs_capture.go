package objectsync

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// capturePrefix begins the names of the jobs of change data capture, which each server makes for itself.
const capturePrefix = "cdc."

// Capture is what a primary has told of its jobs of change data capture. Where it is not Known, no primary has.
type Capture struct {
	Known bool            `json:"known,omitempty"`
	Jobs  []ag.CaptureJob `json:"jobs,omitempty"`
}

// Job finds the job of a database by its kind. Where there is none, the settings are those of SQL Server.
func (c Capture) Job(database, kind string) (j ag.CaptureJob, found bool) {
	for _, j := range c.Jobs {
		if strings.EqualFold(j.Database, database) && j.Kind == kind {
			return j, true
		}
	}

	return ag.CaptureJob{Database: database, Kind: kind}, false
}

// CleanupStep is what a new primary does about the job that deletes old changes.
type CleanupStep int

const (
	// CleanupStays as it is here.
	CleanupStays CleanupStep = iota
	// CleanupUnknown: there is none, and for how long the last primary kept changes is not known.
	CleanupUnknown
	CleanupAdd
	// CleanupRuns with the settings of the last primary.
	CleanupRuns
	// CleanupRests because none was running on the last primary.
	CleanupRests
)

// Cleanup decides it so that nothing is deleted that the last primary would have kept.
func (c Capture) Cleanup(database string, here bool) (CleanupStep, ag.CaptureJob) {
	want, told := c.Job(database, "cleanup")
	runs := told && !want.Disabled
	switch {
	case !c.Known && !here:
		return CleanupUnknown, want
	case !c.Known, !here && !runs:
		return CleanupStays, want
	case !here:
		return CleanupAdd, want
	case runs:
		return CleanupRuns, want
	}

	return CleanupRests, want
}

// CaptureJobs finds those of a database among the jobs of a server, by kind.
func CaptureJobs(jobs []string, database string) (capture, cleanup string) {
	find := func(kind string) string {
		name := capturePrefix + database + "_" + kind
		for _, j := range jobs {
			// A period and an identifier follow where the name was taken.
			if strings.EqualFold(j, name) || (len(j) > len(name) && strings.EqualFold(j[:len(name)+1], name+".")) {
				return j
			}
		}

		return ""
	}

	return find("capture"), find("cleanup")
}
