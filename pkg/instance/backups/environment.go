//go:build linux

package backups

import (
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// environment holds what the Scheduler shares with the parts of its archiver: the server, the spool's volume, and the
// state that must survive the replacement of an archiver.
type environment struct {
	*local.Server

	site           *spool.Site
	deps           Deps
	failureCounter *prometheus.CounterVec
	timeline       timelineCache
	// findings is the damage that this run has found in the server's own store.
	findings archive.Findings
	// publishedReport is what other goroutines read.
	publishedReport atomic.Pointer[report]
	// editionLacksCompression is true once the edition has refused compression.
	editionLacksCompression atomic.Bool
	// surveySession is the session that is kept open between two surveys, or nil.
	surveySession atomic.Pointer[mssql.Conn]

	mu     sync.Mutex
	posted []func()
	wake   local.Wake
	// damagedFiles has the keys of the files of another server's store that a restore has received damaged.
	damagedFiles []string

	// Only the loop uses the remaining fields.
	workers     sync.WaitGroup
	serverState serverState
	// setCount counts the backups of this run.
	setCount int
	// workerCount counts the workers of this run.
	workerCount int
	// conflict is when another cluster was last found to write to the archive (B2).
	conflict conflict
}

// postToLoop queues f for the scheduler's loop, and wakes the loop. Only the loop may change the scheduler's state, so
// other goroutines use this to do so.
func (e *environment) postToLoop(f func()) {
	e.mu.Lock()
	e.posted = append(e.posted, f)
	e.mu.Unlock()
	e.wake.Signal()
}

func (e *environment) monotonicNow() time.Duration { return e.Clock.Now().Mono }

// now returns the wall clock in UTC, with the precision of a manifest.
func (e *environment) now() time.Time { return e.Clock.Now().Wall.UTC().Truncate(time.Millisecond) }

// newID returns a unique ID for a new backup: a short hash of the pod, this run of the instance manager, and a counter.
// It uses no random numbers, because the simulation could not replay them.
func (e *environment) newID() string {
	e.setCount++
	sum := sha256.Sum256(fmt.Appendf(nil, "%s/%s/%d", e.Run.PodUID, e.Run.Nonce, e.setCount))

	return strings.ToLower(base32.StdEncoding.EncodeToString(sum[:10]))[:idLength]
}

const idLength = 8

// serverNameInArchive returns the server name under which the archive files a database: this pod for a replica's
// database outside the group, and "" for a database of the group or of a single instance.
func (e *environment) serverNameInArchive(db *database) string {
	if db.InGroup || e.Config.Group == "" {
		return ""
	}

	return e.Identity.Pod
}

// archiveIdentityOf returns the identity under which the archive files the backups of a database.
func (e *environment) archiveIdentityOf(db *database) archive.Database {
	return archive.Database{Name: db.Name, Family: db.Family, Server: e.serverNameInArchive(db)}
}

// stepsToExpand returns how to enlarge the volume for the files of a kind.
func (e *environment) stepsToExpand(kind v1alpha1.VolumeKind) []advice.Step {
	command := advice.For(e.Config.Namespace, e.Config.Name).Resize(e.volumeFor(kind).SizeFlag(), "SIZE")
	return []advice.Step{advice.Do("Expand the volume", command)}
}

// volumeFor returns the volume that has the files of a kind.
func (e *environment) volumeFor(kind v1alpha1.VolumeKind) v1alpha1.VolumeKind {
	volumes, _ := e.site.Volumes() // without them, the data volume is named
	return volumes.VolumeFor(kind)
}

// delayNextAttempt starts the pause that follows a failed attempt, without a message for the status.
func (e *environment) delayNextAttempt(failure *rules.Failure) {
	const noReason, noMessage, noRemedy = "", "", ""

	failure.Record(e.now(), noReason, noMessage, noRemedy)
}
