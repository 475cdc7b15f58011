package objectsync

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Copying that begins by default, without a person's request, must stop no job. So the jobs that are enabled on a
// server at that moment are its own ([Record.Own]), which are neither disabled nor dropped there. A job becomes the
// group's when the server finds that its successor runs a copy of it, or when a person changes it on a primary. A job
// that two servers have as their own stays on both.
//
// An instance manager of release 0.8.0 or before copies no job by default, so its pod can be a primary that only lists
// its jobs, beside secondaries that copy them.

func jobIdentity(job ag.Job) string { return Jobs.newRef(job, 0).identity() }

// WithOwnJobs returns the record with its list of own jobs brought up to date with the server's jobs. isDefault is
// false if a person has chosen the mode.
func WithOwnJobs(record Record, localJobs []ag.Job, isDefault bool) Record {
	switch {
	case !isDefault:
		record.Own = nil
	case record.CopyingHasBegun:
		record.Own = keepExistingRefs(record.Own, indexByIdentity(localJobs, Jobs.newRef), nil)
	default:
		enabled := slices.DeleteFunc(slices.Clone(localJobs), func(job ag.Job) bool { return !job.Enabled })
		record.Own = withRefsTo(nil, enabled, 0, Jobs.newRef)
	}

	return record
}

// WithoutOwnJobs returns the names of those jobs that are not the server's own.
func WithoutOwnJobs(names []string, record Record) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return containsRef(record.Own, jobIdentity(ag.Job{Name: name}))
	})
}

// FollowPassivePrimary prepares a secondary that copies jobs for a primary that only lists them, and records nothing.
// It returns the list as that primary's record would have made it, and the secondary's record. If this server was the
// last primary, it takes back the jobs that its successor lacks, and must enable jobsToEnable again.
//
// For any other primary, the list and the record stay as they are.
func FollowPassivePrimary(primary List, record Record) (list ObjectList[ag.Job], next Record, jobsToEnable []string) {
	list = primary.Jobs

	// The inventory is read together with the jobs, so it tells a primary without jobs from one that has not read them.
	hasRead := primary.Inventory.Known || len(list.Objects) > 0
	if list.CopyingHasBegun || list.Complete || !hasRead {
		return list, record, nil
	}

	list.Complete = true
	list.Own = withRefsTo(nil, list.Objects, 0, Jobs.newRef)

	for _, absent := range withoutRefs(record.Known, slices.Concat(list.Own, record.Own)) {
		switch {
		case record.WasPrimary && slices.Contains(record.JobsToEnable, absent.Name):
			record.Own = addOrReplaceRefs(record.Own, []Ref{absent})
			jobsToEnable = append(jobsToEnable, absent.Name)
		case primary.Epoch > 0 && absent.Epoch == primary.Epoch:
			// The copy came from this very primary, so a person has dropped the job there.
			list.Dropped = addOrReplaceRefs(list.Dropped, []Ref{absent})
		}
	}

	return list, record, jobsToEnable
}
