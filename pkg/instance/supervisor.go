//go:build linux

package instance

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/sqlservr"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// superviseServer runs sqlservr until the instance manager must exit. Its result decides the container's exit code.
func (m *manager) superviseServer(ctx context.Context, signals <-chan os.Signal) error {
	order := m.initialFence(ctx)
	for {
		if order != nil {
			m.stayFenced(ctx, signals, order)
			return nil
		}

		next, err := m.runServerOnce(ctx, signals)
		if !errors.Is(err, errKeepSupervising) {
			return err
		}

		order = next
	}
}

// errKeepSupervising means that sqlservr was stopped on purpose and the instance manager keeps running.
var errKeepSupervising = errors.New("serve again")

// runServerOnce starts sqlservr once and supervises it until it exits. With errKeepSupervising, it also returns the
// fence request, if any.
func (m *manager) runServerOnce(ctx context.Context, signals <-chan os.Signal) (*fenceRequest, error) {
	c, err := m.startServer()
	if err != nil {
		return nil, err
	}

	for {
		select {
		case <-c.Ended:
			m.killRemainingProcesses(c)
			m.Log.Error("SQL Server exited", "how", c.Describe())

			if m.resetsSA {
				// Some versions of SQL Server exit after they reset the password, with or without an error.
				return nil, errKeepSupervising
			}

			if code := c.ExitCode(); code != 0 {
				return nil, exit.Errorf(code, "%s", sqlservr.ExitText(c))
			}

			return nil, nil
		case sig := <-signals:
			if !isStopSignal(sig) {
				m.forwardSignal(c, sig)
				continue
			}

			m.Log.Info("Stop was requested", "signal", sig.String())

			return nil, m.stopServer(ctx, c, signals, true)
		case <-ctx.Done():
			return nil, m.stopServer(context.WithoutCancel(ctx), c, signals, false)
		case order := <-m.fences:
			if order == nil {
				continue
			}

			m.Log.Info("Server is fenced", "by", order.By, "reason", order.Reason)

			if err := m.stopServer(ctx, c, signals, true); err != nil {
				return nil, err
			}

			return order, errKeepSupervising
		case <-m.RestartRequests():
			if err := m.stopServer(ctx, c, signals, false); err != nil {
				return nil, err
			}

			return nil, errKeepSupervising
		case e := <-m.kills:
			return nil, m.killServer(c, e)
		case e := <-m.volumeGone:
			return nil, m.killServer(c, e)
		}
	}
}

func isStopSignal(sig os.Signal) bool {
	return sig == syscall.SIGTERM || sig == syscall.SIGINT || sig == syscall.SIGQUIT
}

func (m *manager) forwardSignal(c *sqlservr.Process, sig os.Signal) {
	if s, ok := sig.(syscall.Signal); ok {
		if err := c.Signal(s); err != nil {
			m.Log.Warn("Cannot forward the signal", "signal", sig.String(), "err", err.Error())
		}
	}
}

// startServer prepares what can change between two starts and starts sqlservr.
func (m *manager) startServer() (*sqlservr.Process, error) {
	if err := volume.CheckOthers(m.Options, m.Config, m.Identity.Pod); err != nil {
		return nil, err
	}

	if err := m.checkVersion(); err != nil {
		return nil, err
	}

	start, err := sqlservr.PlanStart(m.Options, m.Config, m.environ, m.Log)
	if err != nil {
		return nil, err
	}

	cfg := start.Config
	kind := start.Kind
	problems := start.Problems

	argv := []string{m.Options.Program}
	m.resetsSA = kind == sqlservr.StartAfterFailed && !m.hasResetSA
	if m.resetsSA {
		argv = append(argv, "--reset-sa-password")
		m.hasResetSA = true
	}

	password := ""
	if kind == sqlservr.StartFirst || m.resetsSA {
		if password, err = m.FirstSAPassword(); err != nil {
			return nil, &exit.Error{Code: exit.Config, Err: err}
		}

		if err := local.CheckPolicy(password); err != nil {
			return nil, &exit.Error{Code: exit.Config, Err: err}
		}
	}

	if err := volume.InstallMachineKey(m.Options, cfg); err != nil {
		return nil, err
	}

	paths, err := sqlservr.InstallTLS(m.Options)
	if err != nil {
		return nil, err
	}

	if err := sqlservr.InstallConf(m.Options, cfg, paths); err != nil {
		return nil, err
	}

	if m.stateFile.Damaged != "" {
		problems = append(problems, fmt.Sprintf("the instance manager's data was damaged and is now in %s; "+
			"a BACKUP … TO DISK may have overwritten it. "+
			"For a while, this replica cannot confirm a primary. No action needed", m.stateFile.Damaged))
	}

	// Discard kill and restart requests that were meant for the previous process.
	drainChannel(m.kills)
	drainChannel(m.RestartRequests())
	m.commitRule.ResetAside()
	m.BeginStart(problems, paths.Cert)

	stdin, err := os.Open(os.DevNull)
	if err != nil {
		return nil, &exit.Error{Code: exit.Start, Err: err}
	}

	defer func() { _ = stdin.Close() }()

	c, err := m.reaper.Start(argv, sqlservr.Environment(start.Environ, cfg, password), m.Options.DataDir,
		[]*os.File{stdin, m.stdout, m.stderr, m.lock})
	if err != nil {
		m.View.Update(func(v *local.View) {
			v.Phase = local.PhaseStopped
			v.Alive = false
		})

		return nil, &exit.Error{Code: exit.Start, Err: err}
	}

	m.Log.Info(
		"SQL Server was started", "pid", c.PID, "start", string(kind), "tls", paths.Cert != "", "problems", problems,
	)

	return c, nil
}

func drainChannel[T any](ch <-chan T) {
	for {
		select {
		case <-ch:
		default:
			return
		}
	}
}

// stopTick is how often stop reevaluates its next step.
const stopTick = 200 * time.Millisecond

// stopServer stops sqlservr. If handover is true and the plan says so, it first waits for a switchover, which a second
// SIGTERM cuts short. It then sends SIGTERM, and SIGKILL after the timeout. It returns nil after a clean stop.
func (m *manager) stopServer(ctx context.Context, c *sqlservr.Process, signals <-chan os.Signal, handover bool) error {
	began := m.Clock.Now().Mono
	var stopping time.Duration
	told := ""
	tick := time.NewTicker(stopTick)
	defer tick.Stop()

	for {
		in := m.stopInput(began, stopping, handover)
		step, why := lease.PlanStop(in)
		if why != told {
			m.Log.Info("Next step of the stop", "step", string(step), "why", why)
			told = why
		}

		switch step {
		case lease.StopWait:
			m.View.Update(func(v *local.View) { v.Phase = local.PhaseHandover })
		case lease.StopAside:
			m.commitRule.BeginAside(ctx)
		case lease.StopServer:
			if stopping == 0 {
				stopping = max(m.Clock.Now().Mono, began+1)
				m.View.Update(func(v *local.View) { v.Phase = local.PhaseStopping }) // authority ends here

				if err := c.Signal(syscall.SIGTERM); err != nil && !errors.Is(err, os.ErrProcessDone) {
					m.Log.Error("Cannot send SIGTERM", "err", err.Error())
				}
			}
		case lease.StopKill:
			return m.killServer(c, exit.Errorf(exit.StopKill, "sqlservr was killed: it did not stop within %s",
				m.Config.StopTimeout.Duration))
		case lease.StopExit:
		}

		select {
		case <-c.Ended:
			m.killRemainingProcesses(c)
			m.Log.Info("SQL Server has stopped", "how", c.Describe())

			if code := c.ExitCode(); code != 0 && code != 128+int(syscall.SIGTERM) {
				return exit.Errorf(code, "sqlservr %s while it was told to stop", c.Describe())
			}

			return nil
		case e := <-m.kills:
			return m.killServer(c, e)
		case sig := <-signals:
			if isStopSignal(sig) {
				handover = false
			}
		case <-ctx.Done():
			handover = false
			ctx = context.WithoutCancel(ctx)
		case <-tick.C:
		}
	}
}

// stopInput returns the facts for planning a stop. stopping is when SIGTERM was sent, or 0.
func (m *manager) stopInput(began, stopping time.Duration, handover bool) lease.StopInput {
	now := m.Clock.Now().Mono
	v := m.View.Snapshot()
	in := lease.StopInput{
		Server:      v.ForLease(),
		Handover:    handover && m.HasLease() && m.Config.PreStop.Enabled,
		HandoverMax: m.Config.PreStop.Timeout.Duration,
		SinceSignal: now - began,
		StopMax:     m.Config.StopTimeout.Duration,
	}

	in.Server.Running = true // the caller detects the exit through Process.Ended
	in.Aside = m.commitRule.NeedsAside(v)
	if stopping > 0 {
		in.Stopping = max(now-stopping, 1)
	}

	if m.HasLease() {
		s := m.guard.State()

		in.Holder = s.Record != nil && s.Record.Holder.Same(s.Self)
		in.APIAway = now - v.APIOK
		switch {
		case s.Record == nil:
		case m.isNeededBy(s.Record.Operation):
			// The switchover still needs this server, so it is treated as the primary.
			in.Holder = true
			in.Server.Role = ag.RolePrimary
		case in.Holder && v.LostKnown && s.RecordSent <= v.LostAt:
			// The server has just lost the primary role, and the Lease record is older than that. The next read may
			// show the operation that caused it.
			in.Server.Role = ag.RolePrimary
		}
	}

	for _, r := range m.Replicas() {
		if r.Mode == ag.ModeSynchronous && r.Name != m.Identity.Pod {
			in.Targets++
		}
	}

	return in
}

// isNeededBy reports whether an operation in progress, with this replica as its source or target, still needs this server.
// After the old primary goes offline, its numbers are compared with the target's (R20). Until the target is the
// primary, the old primary is the complete copy that is promoted again if the target fails.
func (m *manager) isNeededBy(op *ag.Operation) bool {
	return op != nil && op.Phase != ag.PhasePublishing &&
		(strings.EqualFold(op.From, m.Identity.Pod) || strings.EqualFold(op.Target, m.Identity.Pod))
}

// killTimeout is how long the supervisor waits for a killed process. One that hangs in the kernel takes longer, but
// the container exits anyway.
const killTimeout = 10 * time.Second

// killServer kills sqlservr, waits up to killTimeout for it to exit, and returns why.
func (m *manager) killServer(c *sqlservr.Process, why *exit.Error) error {
	m.Log.Error("Killing SQL Server", "why", why.Error())
	m.View.Update(func(v *local.View) { v.Phase = local.PhaseStopping })
	c.Kill()

	if m.awaitExit(c) {
		m.View.Update(func(v *local.View) {
			v.Phase = local.PhaseStopped
			v.Alive = false
		})
	}

	return why
}

// killRemainingProcesses kills what is left of sqlservr after its first process has exited, and waits up to killTimeout for that.
func (m *manager) killRemainingProcesses(c *sqlservr.Process) {
	c.Sweep()
	m.View.Update(func(v *local.View) {
		v.Phase = local.PhaseStopped
		v.Alive = false
	})
	m.awaitExit(c)
}

func (m *manager) awaitExit(c *sqlservr.Process) bool {
	exited := c.AwaitExit(killTimeout)
	if !exited {
		m.Log.Error("SQL Server is still running", "pid", c.PID)
	}

	return exited
}
