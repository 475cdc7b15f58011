//go:build linux

package instance

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"runtime"
	"sync"
	"syscall"
	"time"

	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/ha/authority"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/ha/endpointprobe"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/sqlservr"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// lockTimeout is how long a run waits for another run's lock on the volume. The lock of a killed container is released
// after a moment; a running one keeps it.
const (
	lockTimeout       = 20 * time.Second
	lockRetryInterval = 200 * time.Millisecond
)

// Run is the instance manager. It returns when the server has exited; [exit.CodeOf] gives the container's
// exit code for the error.
func Run(ctx context.Context, o config.Options, streams genericiooptions.IOStreams) error {
	// The renewals share the container's CPU with sqlservr and must not wait for each other. More threads, one for each
	// core of a large node, only wake each other.
	runtime.GOMAXPROCS(2)
	// Ignore cancellation: a context that SIGTERM cancels must not interrupt the switchover before a stop.
	ctx = context.WithoutCancel(ctx)
	log := slog.New(slog.NewJSONHandler(streams.ErrOut,
		&slog.HandlerOptions{ReplaceAttr: logTimeInUTC})).With("component", "instance-manager")
	// The group may write what this process and sqlservr create, so that a pod with another user ID can use the volume.
	syscall.Umask(0o002)

	cfg, err := config.Load(o.ConfigFile)
	if err != nil {
		return &exit.Error{Code: exit.Config, Err: err}
	}

	if err := sqlservr.LeaveNoCoreFiles(); err != nil {
		log.Warn("A crash may leave a core file", "err", err.Error())
	}

	id, err := config.IdentityFromEnv(os.Getenv)
	if err != nil {
		return &exit.Error{Code: exit.Config, Err: err}
	}

	signals := make(chan os.Signal, 16)
	signal.Notify(
		signals, syscall.SIGTERM, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGHUP, syscall.SIGUSR1, syscall.SIGUSR2,
	)
	defer signal.Stop(signals)

	m, err := newManager(ctx, o, cfg, id, log.With("replica", id.Pod))
	if err != nil {
		return err
	}

	var flushOut, flushErr func()
	if m.stdout, flushOut, err = sqlservr.Output(o, asFile(streams.Out, os.Stdout)); err != nil {
		return err
	}

	defer flushOut()

	if m.stderr, flushErr, err = sqlservr.Output(o, asFile(streams.ErrOut, os.Stderr)); err != nil {
		return err
	}

	defer flushErr()

	return m.runUntilExit(ctx, signals)
}

// logTimeInUTC keeps the log's times comparable when TZ is set for sqlservr.
func logTimeInUTC(_ []string, a slog.Attr) slog.Attr {
	if a.Key == slog.TimeKey && a.Value.Kind() == slog.KindTime {
		a.Value = slog.TimeValue(a.Value.Time().UTC())
	}

	return a
}

// asFile returns w if it is a file, and the fallback if not. sqlservr writes to that file directly.
func asFile(w io.Writer, otherwise *os.File) *os.File {
	if f, ok := w.(*os.File); ok {
		return f
	}

	return otherwise
}

// newManager prepares the volume and takes its lock.
func newManager(
	ctx context.Context,
	o config.Options,
	cfg config.Config,
	id config.Identity,
	log *slog.Logger,
) (*manager, error) {
	if err := volume.Check(o); err != nil {
		return nil, err
	}

	lock, err := volume.Lock(ctx, o, lockTimeout, lockRetryInterval)
	if err != nil {
		return nil, err
	}

	files, err := volume.Open(o.StateDir(), cfg.UID, log)
	if err != nil {
		return nil, err
	}

	if _, err := files.State.Update(func(p *volume.State) { p.Runs++ }); err != nil {
		log.Warn("Cannot count this run", "err", err.Error()) // for example, the volume is full
	}

	nonce, err := newNonce()
	if err != nil {
		return nil, err
	}

	server := local.NewServer(o, cfg, id, files, log)
	server.Run = ag.Run{Replica: id.Pod, PodUID: id.UID, Nonce: nonce, Node: id.Node, BootID: readBootID()}
	server.Clock, server.Dial = local.SystemClock{}, server.Loopback(cfg.Port)
	server.AlignPauses()

	server.DialContained = server.LoopbackTo(cfg.Port, cfg.Containment().Master())
	if o.AdminPort > 0 && o.AdminPort != cfg.Port { // otherwise SQL Server uses another port for it
		server.DialDAC = server.Loopback(o.AdminPort)
	}

	client := &managerapi.Client{
		Credentials: o.Credentials(),
		Dial:        (&local.CachingDialer{}).Dial,
		Kept:        &managerapi.Kept{},
	}
	server.Peers = client
	out := externalDeps{
		connect:            endpointprobe.ConnectTCP,
		objectLister:       &managerapi.Follower{Client: client},
		removeFile:         os.Remove,
		answersChangePolls: true,
	}

	reaper := sqlservr.NewReaper()
	reaper.Until = server.Until
	if err := reaper.RelaxTimers(); err != nil {
		log.Debug("The instance manager takes more CPU than it must", "err", err.Error())
	}

	transfers := newTransfers(reaper)

	out.spool, out.mounts = newSpoolAndMounts(server, transfers)
	if api, err := authority.NewControlPlane(o.Kubeconfig, cfg); err == nil {
		out.api = api
	} else if cfg.Lease != "" {
		return nil, &exit.Error{Code: exit.Config, Err: err}
	} else {
		log.Info("No API server is configured: the annotation for fencing has no effect", "err", err.Error())
	}

	m := assembleManager(server, files.State, initialLeaseState(server, files.State), out)

	environ, ignored := sqlservr.WithEnvFrom(os.Environ())
	if len(ignored) > 0 {
		log.Info("Variables of envFrom are ignored, because the operator or additionalEnvVars sets them",
			"names", ignored)
	}

	m.reaper = reaper
	m.transfers = transfers
	m.lock = lock
	m.environ = environ

	return m, nil
}

func newNonce() (string, error) {
	b := make([]byte, 8)
	if _, err := rand.Read(b); err != nil {
		return "", fmt.Errorf("name this run: %w", err)
	}

	return hex.EncodeToString(b), nil
}

// readBootID returns the node's boot ID, which the kubelet reports in status.nodeInfo.readBootID, or "" if it cannot be read.
func readBootID() string {
	b, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return ""
	}

	return string(trimLineEnding(b))
}

func trimLineEnding(b []byte) []byte {
	for len(b) > 0 && (b[len(b)-1] == '\n' || b[len(b)-1] == '\r') {
		b = b[:len(b)-1]
	}

	return b
}

// runUntilExit starts the listeners and the background loops, and supervises sqlservr until the instance manager must exit.
func (m *manager) runUntilExit(ctx context.Context, signals <-chan os.Signal) error {
	if err := sqlservr.BecomeSubreaper(); err != nil {
		m.Log.Warn("Orphaned processes will not be cleaned up", "err", err.Error())
	}

	var listener net.ListenConfig

	probes, err := listener.Listen(ctx, "tcp", m.Options.ProbeAddress)
	if err != nil {
		return exit.Errorf(exit.Config, "listen for probes: %w", err)
	}

	managers, err := listener.Listen(ctx, "tcp", m.Options.ManagerAddress)
	if err != nil {
		return exit.Errorf(exit.Config, "listen for the operator and other instance managers: %w",
			errors.Join(err, probes.Close()))
	}

	loops, stop := context.WithCancel(ctx)
	var wg sync.WaitGroup
	defer m.transfers.Close()
	defer wg.Wait()
	defer stop()
	m.Log.Info("Instance manager was started",
		"nonce", m.Run.Nonce, "podUID", m.Run.PodUID, "run", m.stateFile.Get().Runs,
		"probes", probes.Addr().String(), "managers", managers.Addr().String(),
		"highestEpoch", m.stateFile.Get().Authority.Epoch)
	wg.Go(func() { m.reaper.Collect(loops) })
	wg.Go(func() {
		if err := m.monitor.Serve(loops, probes); err != nil {
			m.Log.Error("Probes are no longer served", "err", err.Error())
		}
	})
	wg.Go(func() {
		s := &managerapi.Server{
			Handler:     handler{m},
			Credentials: m.Options.Credentials(),
			Replicas:    m.Config.ReplicaNames(),
			Log:         m.Log,
		}
		if err := s.Serve(loops, managers); err != nil {
			m.Log.Error("The operator and other instance managers are no longer served", "err", err.Error())
		}
	})

	for _, l := range m.allLoops(m.Config.Group != "") {
		if l.enabled && l.awaited {
			wg.Go(func() { l.run(loops) })
		} else if l.enabled {
			go l.run(loops)
		}
	}

	err = m.superviseServer(ctx, signals)
	switch code := exit.CodeOf(err); {
	case err == nil:
		m.Log.Info("Instance manager exits", "exitCode", code)
	default:
		m.Log.Error("Instance manager exits", "exitCode", code, "err", err.Error())
	}

	return err
}
