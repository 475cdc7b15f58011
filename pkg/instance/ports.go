//go:build linux

package instance

import (
	"context"
	"log/slog"
	"net/http"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"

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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/apirefusal"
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
	// Lists asks them for their logins and jobs. Only [Loops.OperatorSupportLoops] need it.
	Lists serverobjects.Lister
	// Spool is the disk and the store for backups. With the zero value, the run has no loops for them.
	Spool spool.Ports
	// Remembered holds the files that earlier runs on this volume passed to Remember, by name. It is
	// empty for the first run.
	Remembered map[string][]byte
	// Remember makes the text of a file durable before it returns.
	Remember func(file string, b []byte) error
	Log      *slog.Logger
	// CountsChanges enables the loop that counts changes of the status. Without it the count is 0, as in earlier
	// releases.
	CountsChanges bool
	// Omit disables safety rules. It is set only to prove that a rule is needed.
	Omit ag.Omit
	// Delay does the waiting of [local.Server.Stagger]. It can be nil.
	Delay func(id int)
	// ReadCommit returns the durability that the configuration file has now. It can be nil.
	ReadCommit func() config.Commit
	// Before is the previous run on the same volume, or nil. A new run must begin without the right to write (R3); if
	// Omit disables that rule, it inherits the right from Before.
	Before *Loops
}

// Loops are the loops of one run without the supervisor: they neither start nor stop sqlservr. The server begins as
// started and not yet accepting logins.
type Loops struct{ m *manager }

type clockFunc func() lease.Instant

func (f clockFunc) Now() lease.Instant { return f() }

// NewLoops creates an instance manager for the simulation: the real loops on simulated ports, without a sqlservr
// process. It fails if the files of earlier runs (ports.Remembered) cannot be read, or the state file cannot be
// written.
func NewLoops(ports Ports) (*Loops, error) {
	files, err := volume.OpenInMemory(ports.Remembered, ports.Remember, ports.Config.UID)
	if err != nil {
		return nil, err
	}

	server := local.NewServer(ports.Options, ports.Config, ports.Identity, files, ports.Log)
	server.Run = ag.Run{
		Replica: ports.Identity.Pod,
		PodUID:  ports.Identity.UID,
		Nonce:   ports.Nonce,
		Node:    ports.Identity.Node,
		BootID:  ports.BootID,
	}
	server.Clock = clockFunc(ports.Clock)
	server.Dial = server.WatchRefusals(ports.Dial)
	server.Peers = ports.Peers
	server.Omit = ports.Omit
	server.Delay = ports.Delay
	server.ReadCommit = ports.ReadCommit

	if _, err := files.State.Update(func(state *volume.State) { state.Runs++ }); err != nil {
		return nil, err
	}

	initial := initialLeaseState(server, files.State)
	initial.Omit = ports.Omit

	// A new run must begin without the right to write (R3). A simulation can break that rule to prove
	// that it is needed.
	if ports.Before != nil && ports.Omit.Has(ag.RuleRestartNeedsNewGrant) {
		previous := ports.Before.m.guard.State()
		initial.Proof = previous.Proof
		initial.GrantedEpoch = previous.GrantedEpoch
	}

	m := assembleManager(server, files.State, initial, externalDeps{
		api:                authority.ControlPlaneWithClient(ports.API, ports.Config),
		connect:            ports.Reach,
		objectLister:       ports.Lists,
		spool:              ports.Spool,
		answersChangePolls: ports.CountsChanges,
	})
	// Record a start of sqlservr without problems, as the supervisor would.
	m.View.Reset(nil)
	m.Starts.Add(1)

	return &Loops{m: m}, nil
}

// ServerAccepts records that the server accepts logins.
func (l *Loops) ServerAccepts() {
	l.m.RecordLoginCheck(context.Background(), nil) // A nil error means that the check has succeeded.
}

// Stop simulates the arrival of SIGTERM. The simulation calls the returned function repeatedly. Each call returns what
// to do with the server now (wait, stop it or kill it), and why.
func (l *Loops) Stop() func() (lease.StopStep, string) {
	requestedAt := l.m.Clock.Now().Mono
	var sigtermSentAt time.Duration

	l.m.beginHibernationCheck(context.Background())

	return func() (lease.StopStep, string) {
		step, why := lease.PlanStop(l.m.buildStopInput(requestedAt, sigtermSentAt, withHandover))
		switch step {
		case lease.StopWait: // A primary waits for the switchover.
			l.m.View.Update(func(v *local.View) { v.Phase = local.PhaseHandover })
		case lease.StopAside: // A secondary steps aside in the background, and the caller waits.
			l.m.commitRule.BeginStepAside(context.Background())
			step = lease.StopWait
		case lease.StopServer: // The first such step counts as the SIGTERM to sqlservr.
			if sigtermSentAt == 0 {
				sigtermSentAt = max(l.m.Clock.Now().Mono, requestedAt+1) // never 0, which means "not yet"
				l.m.prepareCleanStop()
			}

		case lease.StopKill, lease.StopExit: // The caller carries these out.
		}

		return step, why
	}
}

// SimulatedLoops returns the loops that the simulation runs. Start each in its own goroutine.
func (l *Loops) SimulatedLoops() []func(context.Context) { return l.loopsInSet(simulated) }

// OperatorSupportLoops returns the extra loops that a simulated replica needs to work with a real operator. They create
// and copy logins, and fill the status. One of them checks logins itself, so the caller must not call
// [Loops.ServerAccepts].
func (l *Loops) OperatorSupportLoops() []func(context.Context) { return l.loopsInSet(operatorSupport) }

// QueueLoop measures the send and redo queues until ctx ends. It lets a test run that one loop alone.
func (l *Loops) QueueLoop(ctx context.Context) { l.m.monitor.QueueLoop(ctx) }

// KeyLoop reads the certificates and master keys until ctx ends. It lets a test run that one loop alone.
func (l *Loops) KeyLoop(ctx context.Context) { l.m.keys.Loop(ctx) }

// FenceLoop reads the fence annotation until ctx ends. Without the supervisor, a fence has no effect.
func (l *Loops) FenceLoop(ctx context.Context) { l.m.fenceLoop(ctx) }

// ServeReport answers the plugin's request for a report.
func (l *Loops) ServeReport(w http.ResponseWriter, r *http.Request) { l.m.monitor.ServeReport(w, r) }

// Restorable returns what the report says about the backups of each database.
func (l *Loops) Restorable() []backup.Restorable { return l.m.backups.Restorable() }

// StandaloneLoops returns the loops of a server without a group, apart from those that run only in a pod. The caller
// must not call [Loops.ServerAccepts].
func (l *Loops) StandaloneLoops() []func(context.Context) {
	const inGroup = false
	return selectLoops(l.m.allLoops(inGroup), simulated, operatorSupport)
}

// loopsInSet returns the enabled loops of one set. A simulated standalone server also gets the loops of a group.
func (l *Loops) loopsInSet(set loopSet) []func(context.Context) {
	const inGroup = true
	return selectLoops(l.m.allLoops(inGroup), set)
}

func selectLoops(all []loop, sets ...loopSet) []func(context.Context) {
	var selected []func(context.Context)
	for _, loop := range all {
		if loop.enabled && slices.Contains(sets, loop.set) {
			selected = append(selected, loop.run)
		}
	}

	return selected
}

// TaskLoops returns only the loops that carry out the tasks for declared databases and logins.
func (l *Loops) TaskLoops() []func(context.Context) {
	return []func(context.Context){l.m.taskLoop, l.m.copier.LoginTaskLoop}
}

// Requests returns the log in which [Ports].API is to note how its requests end.
func (l *Loops) Requests() *apirefusal.Log { return l.m.Requests }

// Ready answers the readiness probe.
func (l *Loops) Ready() error { return monitor.Ready(l.m.View.Snapshot(), l.m.Clock.Now().Mono) }

// Handler answers the operator and other instance managers. It reports that this run holds the volume's lock, which the
// caller must ensure.
func (l *Loops) Handler() managerapi.Handler { return lockedHandler{handler{l.m}} }

// lockedHandler is a handler whose status always claims the volume's lock, which a simulated run has no file for.
type lockedHandler struct{ handler }

// Status returns the status, and claims that the run holds the volume's lock. A simulated run has no lock file.
func (h lockedHandler) Status(ctx context.Context) ag.ManagerStatus {
	status := h.handler.Status(ctx)
	status.HasVolumeLock = true

	return status
}

// Kills returns the channel of the guard's requests to kill the server (R6, R7). On a request, the caller must kill
// sqlservr and end the run.
func (l *Loops) Kills() <-chan *exit.Error { return l.m.killRequests }
