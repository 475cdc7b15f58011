//go:build linux

package serverobjects

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"reflect"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	logins "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// An availability group replicates databases, but not logins. The primary's instance manager therefore publishes its logins,
// and each secondary makes its own equal. Package objectsync plans the changes.

const (
	// watchInterval is how often a primary's logins are read, askInterval how often the others ask for them.
	watchInterval = 3 * time.Second
	askInterval   = 2 * time.Second
	// restOfReading keeps a server with very many logins, of which one changes again and again, from being read all
	// the time: a reading is followed by a pause of so many times its duration.
	restOfReading = 10
	// comparedAgain is how often a secondary is compared even if the primary has no changes, to find local changes and to retry
	// what was refused.
	comparedAgain = time.Minute
	// askTimeout limits one request to another instance manager, and loginWork the statements for one login.
	askTimeout = 2 * time.Second
	loginWork  = 10 * time.Second
	// firstPass is how long a new replica waits for its logins before it joins the group without them.
	firstPass     = 30 * time.Second
	firstPassPoll = 100 * time.Millisecond
	// toldAtMost is how many differences the status has.
	toldAtMost = 50
)

// Lister asks other managers for their logins.
type Lister interface {
	Objects(ctx context.Context, p managerapi.Peer, r managerapi.ObjectsRequest) ([]byte, error)
}

// loginCopies is the copy loop's state for logins. mu guards the fields that requests read.
type loginCopies struct {
	mu sync.Mutex
	// list is what others get, as text; its revision is empty before the first reading.
	list     []byte
	revision string
	primary  bool
	// logins are those in the list, and since when it is that of a primary.
	logins []ag.Login
	since  time.Duration
	// carried is which revision each replica has carried out, and when it said so.
	carried map[string]confirmation
	seen    ag.ServerObjects
	seenAt  time.Duration
	// problem is why the newest round has failed, and failing since when each one has.
	problem string
	failing time.Duration
	// passed: this server was compared with the primary's since it has started.
	passed bool

	// Only the copy loop uses the remaining fields. before, digest and told come from the last reading as primary, at readAt.
	before  []ag.Login
	digest  string
	readAt  time.Duration
	took    time.Duration // of the reading in the newest round, if there was one
	told    logins.List
	started int64
	source  logins.List
	tried   time.Duration
}

type confirmation struct {
	revision string
	at       time.Duration
}

// CopyRounds keeps the logins of this server equal to the primary's, or tells the others of them.
func (cp *Copier) CopyRounds(ctx context.Context) {
	s := cp.NewSysadminSession()
	defer s.Close()
	var asked chan struct{}
	for {
		wait, err := cp.copyLogins(ctx, s, asked != nil)
		if asked != nil {
			close(asked)
		}
		if ctx.Err() != nil {
			return
		}
		cp.LogOnce("logins of the group", err)
		if err != nil {
			s.Close()
		}
		asked = cp.awaitRound(ctx, wait)
	}
}

func (l *loginCopies) with(f func(*loginCopies)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	f(l)
}

// copyLogins is one round, and remembers whether it has failed; it returns the pause before the next.
// In a fresh one the others are asked for what they have now.
func (cp *Copier) copyLogins(ctx context.Context, s *local.SysadminSession, fresh bool) (time.Duration, error) {
	wait, err := cp.copyOnce(ctx, s, fresh)
	now := cp.Clock.Now().Mono
	cp.logins.with(func(l *loginCopies) {
		if err == nil {
			l.problem = ""
			return
		}
		if l.problem == "" {
			l.failing = now
		}
		l.problem = err.Error()
	})
	return wait, err
}

func (cp *Copier) copyOnce(ctx context.Context, s *local.SysadminSession, fresh bool) (time.Duration, error) {
	v := cp.View.Snapshot()
	if !v.Accepted || !v.Serving() || !v.LocalKnown {
		s.Close()
		return askInterval, nil
	}
	if cp.logins.started != cp.Starts.Load() {
		cp.logins.started, cp.logins.before, cp.jobs.state = cp.Starts.Load(), nil, jobCopies{}
		cp.logins.with(func(l *loginCopies) { l.passed = false })
	}
	if v.Local.Role == ag.RolePrimary {
		if cp.HasLease() && cp.leaseState().GrantedEpoch == 0 {
			return askInterval, nil
		}
		return cp.watchLogins(ctx, s, fresh)
	}
	cp.logins.before, cp.jobs.state.known, cp.logins.told = nil, false, logins.List{}
	var jobs error
	if !cp.jobs.state.rested && v.Local.Role != ag.RoleNone {
		jobs = cp.jobs.restJobs(ctx, s) // logins do not wait for them
	}
	return askInterval, errors.Join(jobs, cp.followLogins(ctx, s, v.Local.Primary, fresh))
}

// remember stores the record if it has changed. It must succeed before the record is acted on.
func (cp *Copier) remember(r logins.Record) error {
	if o := cp.Objects.Get(); o.Group == cp.Config.UID && reflect.DeepEqual(o.Logins, r) {
		return nil
	}
	return cp.Objects.Update(func(o *volume.Objects) {
		o.BelongTo(cp.Config.UID)
		o.Logins = r
	})
}

// publish makes a list the one that others get.
func (cp *Copier) publish(l logins.List) {
	l.AGUID = cp.Config.UID
	text, err := json.Marshal(l)
	if err != nil {
		return // there is no such value in it
	}
	sum := sha256.Sum256(text)
	l.Revision = hex.EncodeToString(sum[:12])
	if text, err = json.Marshal(l); err != nil {
		return
	}
	now := cp.Clock.Now().Mono
	cp.logins.with(func(c *loginCopies) {
		if !c.primary {
			c.since = now
		}
		c.list, c.revision, c.primary, c.logins = text, l.Revision, l.Primary, l.Logins
	})
}

func (cp *Copier) sawLogins(n int, complete bool, differences []ag.LoginDifference, jobs []string) {
	now := cp.Clock.Now().Mono
	cp.logins.with(func(l *loginCopies) {
		l.seen = ag.ServerObjects{Logins: n, Complete: complete, Differences: differences[:min(len(differences), toldAtMost)], Count: len(differences), Jobs: jobs[:min(len(jobs), toldAtMost)], JobCount: len(jobs)}
		l.seenAt = now
	})
}
