// Package wiring wires the engine to a Kubernetes API server and to the servers and
// instance managers in its pods. It is the only place that does: the controller and
// the plugin's --direct use it alike.
package wiring

import (
	"context"
	"crypto/rand"
	"net"
	"strconv"
	"time"

	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/idle"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/observe"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// DialPod connects to a port of a pod: by its address inside the cluster, or through
// a port-forward. It keeps the context's deadline.
type DialPod func(ctx context.Context, namespace, pod, ip string, port int32) (net.Conn, error)

// Options say where everything is.
type Options struct {
	// Client writes. Its reads may come from a cache.
	Client client.Client
	// Reader reads the API server itself: mgr.GetAPIReader(), or a plain client.
	Reader client.Reader
	// Dial reaches pods; nil dials their addresses.
	Dial DialPod
	// Clock is the real one outside tests.
	Clock clock.Clock
	// Identity is the owner of operations: "controller/<pod>", "direct/<user>@<host>".
	Identity string
	// Progress hears of everything that was tried; nil for no report.
	Progress func(agops.Done)
	// Doubt hears during a long pass that commits may have begun to fail; nil for no report.
	Doubt Doubt
	// Rotate makes the engine replace endpoint certificates. Only the controller does.
	Rotate bool
	// FailoverOnly is that of [agops.Options].
	FailoverOnly func(context.Context) bool
	// KeepManagers keeps the connections to instance managers between passes. They must support deadlines, which a
	// port-forward does not promise.
	KeepManagers bool
	// RestInterval, Wake, PollBySQL and OnPoll are Interval, Wake, BySQL and OnPoll of [idle.Options]. Without
	// the first two no group rests.
	RestInterval time.Duration
	Wake         func(ag.Key, idle.Cause)
	PollBySQL    bool
	OnPoll       func(bySQL bool)
}

// Login that the instance managers make at first start, with the rights of tsql.OperatorLogin.
const Login = "kubectl_mssql"

// System is a wired engine with its parts, for callers that need one of them alone.
type System struct {
	Engine   *WriteProbe
	Observer observe.Observer
	Servers  agops.Servers
	Tasks    agops.Tasks
	Store    kubestore.Store
	// Rest must hear of every pass, or no group rests.
	Rest *idle.Watcher

	connector          serverConnector
	sessions           *sessionPool
	managerConnections *managerapi.Kept
	identity           string
	// endChangePolls ends the glances at all groups.
	endChangePolls context.CancelFunc
}

// New wires everything. Close ends the sessions that are kept open between passes.
func New(o Options) *System {
	if o.Dial == nil {
		o.Dial = dialAddress
	}

	if o.Clock == nil {
		o.Clock = clock.RealClock{}
	}

	creds := &credentialCache{reader: o.Reader, clock: o.Clock, entries: map[ag.Key]cacheEntry{}}
	fresh := serverConnector{dial: o.Dial, credentials: creds, appName: "kubectl-mssql " + o.Identity}

	kept := newPool(fresh, o.Clock)
	managers := managerConnector{dial: o.Dial, credentials: creds}
	if o.KeepManagers {
		managers.keptConnections = &managerapi.Kept{}
	}

	watcher, endGlances := newWatcher(o, kept, managers)
	observer := observe.Observer{
		Cluster:  kubestore.Cluster{Reader: o.Client},
		Servers:  kept,
		Managers: managers,
		Clock:    o.Clock,
		Timeouts: observe.NewTimeouts(o.Clock),
		Slow:     &observe.SlowViews{},
		Overdue:  watcher.Overdue,

		StrayFiles: managers.StrayFiles,
	}
	store := kubestore.Store{Reader: o.Reader, Client: o.Client, Records: &kubestore.Records{}}

	setup := &agops.Setup{
		Servers: fresh,
		Kept:    kept,
		Tasks:   managers,
		Objects: kubestore.DatabaseObjects{Reader: o.Client},
		Clock:   o.Clock,
		Random:  fillRandom,
	}
	var rotator *agops.Rotator
	if o.Rotate {
		rotator = &agops.Rotator{Setup: setup, Go: func(step func(context.Context)) { go step(context.Background()) }}
	}

	engine := agops.NewEngine(agops.Options{
		Observer: observer,
		Store:    store,
		Executor: agops.SQLExecutor{
			Servers:  fresh,
			Managers: managers,
			Kube:     kubestore.Kube{Client: o.Client, Reader: o.Reader},
			Clock:    o.Clock,
		},
		Setup:        setup,
		Rotator:      rotator,
		FailoverOnly: o.FailoverOnly,
		Nodes:        kubestore.Nodes{Reader: o.Reader},
		Clock:        o.Clock,
		Identity:     o.Identity,
		Progress:     o.Progress,
	})

	return &System{
		Engine:             NewWriteProbe(engine, finishingReader{observer}, o.Clock, o.Doubt),
		Observer:           observer,
		Servers:            fresh,
		Tasks:              managers,
		Store:              store,
		Rest:               watcher,
		connector:          fresh,
		sessions:           kept,
		managerConnections: managers.keptConnections,
		identity:           o.Identity,
		endChangePolls:     endGlances,
	}
}

// NewEngine wires an engine.
func NewEngine(o Options) *agops.Engine { return New(o).Engine.Engine }

// Close ends the glances, and the sessions that are kept open between passes.
func (s *System) Close() {
	s.endChangePolls()
	s.sessions.closeAll()

	if s.managerConnections != nil {
		s.managerConnections.Close()
	}
}

func fillRandom(b []byte) error {
	_, err := rand.Read(b)
	return err
}

func dialAddress(ctx context.Context, _, _, ip string, port int32) (net.Conn, error) {
	return (&net.Dialer{}).DialContext(ctx, "tcp", net.JoinHostPort(ip, strconv.Itoa(int(port))))
}

// podDialer dials one port of one pod, whatever address it is asked for.
type podDialer struct {
	dial               DialPod
	namespace, pod, ip string
	port               int32
}

// DialContext implements mssql.NetDialer.
func (p podDialer) DialContext(ctx context.Context, _, _ string) (net.Conn, error) {
	return p.dial(ctx, p.namespace, p.pod, p.ip, p.port)
}

var _ mssql.NetDialer = podDialer{}
