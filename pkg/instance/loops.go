//go:build linux

package instance

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// Ports are what the loops of one run stand on: clocks, own server, API server, other
// managers and disk. [Run] gives them the machine; the simulation gives them a machine
// in virtual time, so that there the very same loops run.
type Ports struct {
	Options  config.Options
	Config   config.Config
	Identity config.Identity
	// Nonce names the run; BootID is the node's.
	Nonce, BootID string
	Clock         func() lease.Instant
	// Dial opens a session with the server of this container.
	Dial func(ctx context.Context, user, password string) (mssql.Conn, error)
	API  client.Client
	// Reach tries whether host:port takes a connection.
	Reach func(ctx context.Context, address string) error
	// Peers asks other managers.
	Peers interface {
		Failsafe(ctx context.Context, p managerapi.Peer, r managerapi.FailsafeRequest) (managerapi.FailsafeAnswer, error)
		Tell(ctx context.Context, p managerapi.Peer, s managerapi.Seen) error
		Task(ctx context.Context, p managerapi.Peer, t ag.Task) (ag.TaskAnswer, error)
		Databases(ctx context.Context, p managerapi.Peer) (ag.DatabaseRecord, error)
		Database(ctx context.Context, p managerapi.Peer, name string) (ag.PeerDatabase, error)
	}
	// Remembered is what earlier runs on this volume have given to Remember, by file; empty when there were none.
	Remembered map[string][]byte
	// Remember makes the text of a file durable before it returns.
	Remember func(file string, b []byte) error
	Log      *slog.Logger
	// Omit leaves rules out: empty but in proofs that a rule is needed.
	Omit ag.Omit
	// Before is the run before this one on the same volume, whose authority it takes over
	// where R3 is left out; nil otherwise.
	Before *Loops
}

// Loops are the rounds of one run of the manager without its process: they neither start
// nor end sqlservr. The server is seen as started and not yet accepting logins.
type Loops struct{ m *manager }

type clockFunc func() lease.Instant

func (f clockFunc) now() lease.Instant { return f() }

// NewLoops makes a run. It fails when what is remembered cannot be read.
func NewLoops(p Ports) (*Loops, error) {
	mem := &memory{document: document{path: memoryName, write: p.Remember}}
	known := newObjects(objectsName, p.Remember)
	if err := known.recall(p.Remembered[objectsName]); err != nil {
		return nil, err
	}
	if text := p.Remembered[memoryName]; len(text) > 0 {
		if err := mem.recall(text, p.Config.UID); err != nil {
			return nil, fmt.Errorf("read the data of earlier runs: %w", err)
		}
	} else {
		mem.belongTo(p.Config.UID)
	}
	m := &manager{
		o: p.Options, cfg: p.Config, id: p.Identity, log: p.Log, clock: clockFunc(p.Clock), dial: p.Dial, reach: p.Reach, peers: p.Peers,
		run:    ag.Run{Replica: p.Identity.Pod, PodUID: p.Identity.UID, Nonce: p.Nonce, Node: p.Identity.Node, BootID: p.BootID},
		memory: mem, metrics: newMetrics(), api: &kubeControlPlane{client: p.API, cfg: p.Config},
		kills: make(chan *ExitError, 1), restarts: make(chan struct{}, 1), fences: make(chan *fenceOrder, 1),
		tasks: newTasks(), loginTasks: newTasks(), asides: newAsides(), objects: known,
		own: &loginFile{document: document{path: loginName, write: p.Remember}},
	}
	if _, err := mem.update(func(p *persisted) { p.Runs++ }); err != nil {
		return nil, err
	}
	first := lease.NewState(m.run, p.Config.UID, p.Config.Timing.AG(), m.clock.now(), mem.get().Authority)
	m.omit, first.Omit = p.Omit, p.Omit
	if p.Before != nil && p.Omit.Has("R3") {
		old := p.Before.m.authority.get()
		first.Proof, first.GrantedEpoch = old.Proof, old.GrantedEpoch
	}
	m.authority = newAuthority(first, mem)
	m.view.startsAnew(nil)
	m.starts.Add(1)
	return &Loops{m: m}, nil
}

// ServerAccepts enters that the server accepts logins.
func (l *Loops) ServerAccepts() { l.m.enterLogin(context.Background(), nil) }

// ServerEnded enters that the server's process is gone.
func (l *Loops) ServerEnded() {
	l.m.view.with(func(v *view) { v.phase, v.alive = phaseStopped, false })
}

// Stop begins the stop that SIGTERM asks for. What it gives is called again and again, and
// says what to do next: wait for the hand-over, or stop the server.
func (l *Loops) Stop() func() (lease.StopStep, string) {
	began := l.m.clock.now().Mono
	var stopping time.Duration
	return func() (lease.StopStep, string) {
		step, why := lease.PlanStop(l.m.stopInput(began, stopping, true))
		switch step {
		case lease.StopWait:
			l.m.view.with(func(v *view) { v.phase = phaseHandover })
		case lease.StopAside:
			l.m.beginAside(context.Background())
			step = lease.StopWait
		case lease.StopServer:
			if stopping == 0 {
				stopping = max(l.m.clock.now().Mono, began+1)
				l.m.view.with(func(v *view) { v.phase = phaseStopping })
			}
		case lease.StopKill, lease.StopExit:
		}
		return step, why
	}
}

// Rounds are the endless tasks of the run, each for a goroutine of its own.
func (l *Loops) Rounds() []func(context.Context) {
	rounds := []func(context.Context){l.m.writeLeaseRounds}
	if l.m.hasAuthority() {
		rounds = append(rounds, l.m.leaseRounds, l.m.keeperLoop)
	}
	rounds = append(rounds, l.m.healthLoop, l.m.taskRounds)
	if l.m.hasAuthority() {
		rounds = append(rounds, l.m.resumeRounds, l.m.reachRounds)
	} else {
		rounds = append(rounds, l.m.wakeRounds)
	}
	return append(rounds, l.m.databaseRounds)
}

// Handler answers controller and peers. It says that this run holds the volume's lock,
// for which the caller must see.
func (l *Loops) Handler() managerapi.Handler { return lockedHandler{handler{l.m}} }

type lockedHandler struct{ handler }

// Status implements managerapi.Handler.
func (h lockedHandler) Status(ctx context.Context) ag.Manager {
	s := h.handler.Status(ctx)
	s.HasVolumeLock = true
	return s
}

// Kills carries the orders of R6 and R7: sqlservr is to be killed, and the run to end.
func (l *Loops) Kills() <-chan *ExitError { return l.m.kills }
