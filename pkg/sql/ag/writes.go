package ag

import (
	"fmt"
	"strings"
	"time"
)

// WriteState tells whether an application can commit through the write Service.
type WriteState string

const (
	WritesOK WriteState = "OK"
	// WritesUnknown: the primary could not be asked. WritesSlow: commits are waiting, and may still succeed.
	WritesUnknown WriteState = "Unknown"
	WritesSlow    WriteState = "Slow"
	// WritesNoPrimary, WritesBlocked and WritesNotRouted are outages: no primary has its databases online, the primary
	// acknowledges no commits, or the Service does not lead to it.
	WritesNoPrimary WriteState = "NoPrimary"
	WritesBlocked   WriteState = "Blocked"
	WritesNotRouted WriteState = "NotRouted"
)

// Writes is the verdict on a group.
type Writes struct {
	State WriteState
	// Why is for people. It holds no ages, so that it stays the same while nothing happens.
	Why string
	// Since is the earliest sign of trouble that this pass knows of.
	Since time.Time
}

// Down tells whether commits are known to fail.
func (w Writes) Down() bool {
	return w.State == WritesNoPrimary || w.State == WritesBlocked || w.State == WritesNotRouted
}

// PrimaryUp tells whether the primary answered, with its databases online.
func (w Writes) PrimaryUp() bool { return w.State != WritesUnknown && w.State != WritesNoPrimary }

// BlocksCommits tells whether the block is about a primary that runs and acknowledges nothing.
func (b Block) BlocksCommits() bool {
	return b.Reason == ReasonCommitPending || b.Reason == ReasonCommitsWait
}

// EndpointPort is the port on which the replicas talk to each other.
func (p Policy) EndpointPort() string {
	if len(p.Replicas) == 0 || strings.Count(p.Replicas[0].URL, ":") < 2 {
		return "5022"
	}

	url := p.Replicas[0].URL

	return url[strings.LastIndex(url, ":")+1:]
}

// CommitFacts is what a primary says of itself that decides whether it acknowledges commits.
type CommitFacts struct {
	// Databases is the number of those in the group.
	Databases    int
	LeaseExpired bool
	// Required synchronized secondaries, and those of the database that has the fewest.
	Required, Synchronized int
}

// Refusal is why the primary acknowledges no commits; empty if these facts give no reason.
func (f CommitFacts) Refusal() string {
	switch {
	case f.Databases == 0:
		return ""
	case f.LeaseExpired:
		return "its write lease has expired, because its instance manager has not renewed it"
	case f.Synchronized < f.Required:
		return fmt.Sprintf("%d synchronized secondaries required, %d available", f.Required, f.Synchronized)
	}

	return ""
}
