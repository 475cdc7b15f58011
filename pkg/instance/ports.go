//go:build linux

package instance

import (
	"context"
	"log/slog"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/ha/authority"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/monitor"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/serverobjects"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// Ports are the dependencies of one run's loops: clock, local server, API server, other instance managers and disk. The
// simulation provides them in virtual time, so that it runs the same loops as [Run].
type Ports struct {
	Options  config.Options
	Config   config.Config
	Identity config.Identity
	// Nonce identifies this run of the container, and BootID the current boot of the node.
	Nonce, BootID string
	Clock         func() lease.Instant
	// Dial opens a session with the server of this container.
	Dial func(ctx context.Context, user, password string) (mssql.Conn, error)
	API  client.Client
	// Reach tests whether host:port accepts a connection.
	Reach func(ctx context.Context, address string) error
	// Peers calls the other instance managers.
	Peers local.PeerClient
	// Lists asks them for their logins and jobs. Only [Loops.Duties] need it.
	Lists serverobjects.Lister
	// Spool is the disk and the store for backups. With the zero value, the run has no loops for them.
	Spool spool.Ports
	// Remembered holds the files that earlier runs on this volume passed to Remember, by name. It is
	// empty for the first run.
	Remembered map[string][]byte
	// Remember makes the text of a file durable before it returns.
	Remember func(file string, b []byte) error
	Log      *slog.Logger
	// CountsChanges adds the loop behind the number of changes. Without it the number is 0, as in earlier releases.
	CountsChanges bool
	// Omit disables safety rules. It is set only to prove that a rule is needed.
	Omit ag.Omit
	// Delay does the waiting of [local.Server.Stagger]. It can be nil.
	Delay func(id int)
	// Before is the previous run on the same volume, or nil. If Omit disables R3, the new run inherits
	// its authority to write.
	Before *Loops
}

// Loops are the loops of one run without the supervisor: they neither start nor stop sqlservr. The server begins as
// started and not yet accepting logins.
type Loops struct{ m *manager }

type clockFunc func() lease.Instant

func (f clockFunc) Now() lease.Instant { return f() }

// NewLoops creates a run. It fails if Remembered cannot be read.
func NewLoops(p Ports) (*Loops, error) {
	files, err := volume.Recall(p.Remembered, p.Remember, p.Config.UID)
	if err != nil {
		return nil, err
	}

	server := local.NewServer(p.Options, p.Config, p.Identity, files, p.Log)
	server.Run = ag.Run{
		Replica: p.Identity.Pod,
		PodUID:  p.Identity.UID,
		Nonce:   p.Nonce,
		Node:    p.Identity.Node,
		BootID:  p.BootID,
	}
	server.Clock = clockFunc(p.Clock)
	server.Dial = p.Dial
	server.Peers = p.Peers

	server.Omit = p.Omit
	server.Delay = p.Delay
	if _, err := files.State.Update(func(p *volume.State) { p.Runs++ }); err != nil {
		return nil, err
	}

	first := initialLeaseState(server, files.State)
	first.Omit = p.Omit
	if p.Before != nil && p.Omit.Has("R3") {
		old := p.Before.m.guard.State()
		first.Proof = old.Proof
		first.GrantedEpoch = old.GrantedEpoch
	}

	m := assembleManager(server, files.State, first, externalDeps{
		api:                authority.ControlPlaneWithClient(p.API, p.Config),
		connect:            p.Reach,
		objectLister:       p.Lists,
		spool:              p.Spool,
		answersChangePolls: p.CountsChanges,
	})
	m.View.Reset(nil)
	m.Starts.Add(1)

	return &Loops{m: m}, nil
}

// ServerAccepts records that the server accepts logins.
func (l *Loops) ServerAccepts() { l.m.EnterLogin(context.Background(), nil) }

// Stop begins a stop, as SIGTERM does. Call the returned function repeatedly; it says whether to wait for the
// switchover or to stop the server.
func (l *Loops) Stop() func() (lease.StopStep, string) {
	began := l.m.Clock.Now().Mono
	var stopping time.Duration

	return func() (lease.StopStep, string) {
		step, why := lease.PlanStop(l.m.stopInput(began, stopping, true))
		switch step {
		case lease.StopWait:
			l.m.View.Update(func(v *local.View) { v.Phase = local.PhaseHandover })
		case lease.StopAside:
			l.m.commitRule.BeginAside(context.Background())
			step = lease.StopWait
		case lease.StopServer:
			if stopping == 0 {
				stopping = max(l.m.Clock.Now().Mono, began+1)
				l.m.View.Update(func(v *local.View) { v.Phase = local.PhaseStopping })
			}
		case lease.StopKill, lease.StopExit:
		}

		return step, why
	}
}

// Simulated returns the loops that the simulation runs. Start each in its own goroutine.
func (l *Loops) Simulated() []func(context.Context) { return l.loopsInSet(simulated) }

// Duties returns the loops that a replica of a group needs besides [Loops.Rounds] to work for a real operator: they
// create and copy logins, and fill the status. With them, do not call [Loops.ServerAccepts].
func (l *Loops) Duties() []func(context.Context) { return l.loopsInSet(operatorSupport) }

// QueueLoop is the one of the duties that measures the backlog.
func (l *Loops) QueueLoop(ctx context.Context) { l.m.monitor.QueueLoop(ctx) }

// KeyLoop is the one of the duties that reads certificates and master keys.
func (l *Loops) KeyLoop(ctx context.Context) { l.m.keys.Loop(ctx) }

// loopsInSet returns one set of loops. A simulated standalone server gets those of a group, too.
func (l *Loops) loopsInSet(set loopSet) (rounds []func(context.Context)) {
	for _, row := range l.m.allLoops(true) {
		if row.enabled && row.set == set {
			rounds = append(rounds, row.run)
		}
	}

	return rounds
}

// TaskLoops returns those of the loops that carry out the tasks for declared databases and logins.
func (l *Loops) TaskLoops() []func(context.Context) {
	return []func(context.Context){l.m.taskLoop, l.m.copier.LoginTaskLoop}
}

// Ready answers the readiness probe.
func (l *Loops) Ready() error { return monitor.Ready(l.m.View.Snapshot(), l.m.Clock.Now().Mono) }

// Handler answers the operator and other instance managers. It reports that this run holds the volume's lock, which the
// caller must ensure.
func (l *Loops) Handler() managerapi.Handler { return lockedHandler{handler{l.m}} }

type lockedHandler struct{ handler }

// Status implements managerapi.Handler.
func (h lockedHandler) Status(ctx context.Context) ag.ManagerStatus {
	s := h.handler.Status(ctx)
	s.HasVolumeLock = true

	return s
}

// Kills receives the kill requests of R6 and R7. The caller must then kill sqlservr and end the run.
func (l *Loops) Kills() <-chan *exit.Error { return l.m.kills }
