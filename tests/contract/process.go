//go:build !windows

package contract

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/ports"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/programs"
)

// processes is the laboratory of the simulator: each server is a process on loopback.
type processes struct {
	dir, program, version string
	mu                    sync.Mutex
	sites                 int
}

// NewProcesses builds the simulator's program. version is a year or a full number; empty is 2022.
func NewProcesses(version string) (Lab, error) {
	if version == "" {
		version = "2022"
	}

	dir, err := os.MkdirTemp("", "contract-")
	if err != nil {
		return nil, err
	}

	p := &processes{dir: dir, program: filepath.Join(dir, "sqlservr"), version: version}
	if err := programs.Build(context.Background(), "tests/mssqlsim/cmd/sqlservr", p.program); err != nil {
		return nil, errors.Join(err, p.Close())
	}

	// What it cannot start with is said here, and not by every claim that waits for it.
	ask := exec.Command(p.program, "--version")
	ask.Env = append(os.Environ(), "MSSQLSIM_ROOT="+dir, "MSSQLSIM_VERSION="+version)
	if out, err := ask.CombinedOutput(); err != nil {
		return nil, errors.Join(fmt.Errorf("the simulator of version %s: %w\n%s", version, err, out), p.Close())
	}

	return p, nil
}

func (p *processes) Sites() int    { return 16 }
func (p *processes) Slowness() int { return 1 }
func (p *processes) Close() error  { return os.RemoveAll(p.dir) }

func (p *processes) Start(ctx context.Context, n int, env ...string) (Site, error) {
	p.mu.Lock()
	p.sites++
	site := &processSite{cuts: map[[2]int]bool{}}
	dir := filepath.Join(p.dir, strconv.Itoa(p.sites))
	p.mu.Unlock()

	for i := range n {
		free, err := ports.Free(2)
		if err != nil {
			return nil, errors.Join(err, site.Close(ctx))
		}

		s := &process{
			program:  p.program,
			name:     fmt.Sprintf("sql-%d", i),
			version:  p.version,
			dir:      filepath.Join(dir, strconv.Itoa(i)),
			port:     free[0],
			endpoint: free[1],
		}
		// Times of a real server would only make the claims slow here.
		s.env = append([]string{
			"MSSQLSIM_ROOT=" + s.dir,
			"MSSQLSIM_SERVER_NAME=" + s.name,
			"MSSQLSIM_VERSION=" + p.version,
			"MSSQLSIM_DAC_PORT=0",
			"MSSQL_IP_ADDRESS=127.0.0.1",
			"MSSQL_TCP_PORT=" + strconv.Itoa(s.port),
			"MSSQLSIM_START_SECONDS=0.05",
			"MSSQLSIM_SETUP_SECONDS=0.05",
			"MSSQLSIM_TIME_SCALE=0.3",
			"MSSQLSIM_PASSWORD_ROUNDS=100",
			"HOME=" + s.dir, "PATH=" + os.Getenv("PATH"),
		}, serverEnv(i, env)...) // of two values the last one counts
		if err := os.MkdirAll(s.dir, 0o750); err != nil {
			return nil, errors.Join(err, site.Close(ctx))
		}

		site.processes = append(site.processes, s)
		r, err := newRelay(site, i)
		if err != nil {
			return nil, errors.Join(err, site.Close(ctx))
		}

		s.relay = r
		if err := s.Start(ctx); err != nil {
			return nil, errors.Join(err, site.Close(ctx))
		}
	}

	return site, nil
}

type process struct {
	program, name, dir, version string
	port, endpoint              int
	env                         []string
	relay                       *relay

	mu    sync.Mutex
	cmd   *exec.Cmd
	ended chan struct{}
}

func (s *process) Name() string        { return s.name }
func (s *process) Address() string     { return "127.0.0.1:" + strconv.Itoa(s.port) }
func (s *process) URL() string         { return "TCP://" + s.relay.listener.Addr().String() }
func (s *process) EndpointPort() int32 { return int32(s.endpoint) }

func (s *process) Start(context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.cmd != nil {
		return nil
	}

	out, err := os.OpenFile(filepath.Join(s.dir, "output"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}

	defer out.Close()
	cmd := exec.Command(s.program)
	cmd.Env = s.env

	cmd.Stdout = out
	cmd.Stderr = out
	if err := cmd.Start(); err != nil {
		return err
	}

	ended := make(chan struct{})
	s.cmd = cmd
	s.ended = ended
	go func() {
		_ = cmd.Wait()
		close(ended)
	}()

	return nil
}

func (s *process) signal(signals ...syscall.Signal) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.cmd == nil {
		return errors.New("the server does not run")
	}

	for _, n := range signals {
		if err := s.cmd.Process.Signal(n); err != nil && !errors.Is(err, os.ErrProcessDone) {
			return err
		}
	}

	return nil
}

func (s *process) end(ctx context.Context, signals ...syscall.Signal) error {
	s.mu.Lock()
	ended := s.ended
	running := s.cmd != nil
	s.mu.Unlock()

	if !running {
		return nil
	}

	if err := s.signal(signals...); err != nil {
		return err
	}

	select {
	case <-ended:
	case <-ctx.Done():
		return ctx.Err()
	}

	s.mu.Lock()
	s.cmd = nil
	s.mu.Unlock()

	return nil
}

func (s *process) Stop(ctx context.Context) error {
	return s.end(ctx, syscall.SIGCONT, syscall.SIGTERM)
}
func (s *process) Kill(ctx context.Context) error { return s.end(ctx, syscall.SIGKILL) }
func (s *process) Thaw(context.Context) error     { return s.signal(syscall.SIGCONT) }

// Freeze returns when all threads have stopped. Until the one that gets the signal has been scheduled, the others
// still answer.
func (s *process) Freeze(ctx context.Context) error {
	s.mu.Lock()
	cmd := s.cmd
	s.mu.Unlock()

	if err := s.signal(syscall.SIGSTOP); err != nil {
		return err
	}

	return wait.PollUntilContextTimeout(ctx, time.Millisecond, time.Minute, true, func(context.Context) (bool, error) {
		changed, err := syscall.Wait4(cmd.Process.Pid, nil, syscall.WUNTRACED|syscall.WNOHANG, nil)
		return changed == cmd.Process.Pid, err
	})
}

func (s *process) Files(_ context.Context, dir string) ([]string, error) {
	entries, err := os.ReadDir(s.path(dir))
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}

	return names, err
}

func (s *process) path(name string) string { return filepath.Join(s.dir, filepath.Clean("/"+name)) }

func (s *process) Read(_ context.Context, name string) ([]byte, error) {
	return os.ReadFile(s.path(name))
}

func (s *process) Write(_ context.Context, name string, content []byte) error {
	return os.WriteFile(s.path(name), content, 0o600)
}

func (s *process) Replace(ctx context.Context, next bool, env ...string) error {
	if next {
		version := after[s.version]
		if version == "" {
			return fmt.Errorf("%w: it knows no version after %s", ErrNotHere, s.version)
		}

		s.version = version
		env = append(env[:len(env):len(env)], "MSSQLSIM_VERSION="+version)
	}

	if err := s.Stop(ctx); err != nil {
		return err
	}

	s.env = append(s.env, env...)

	return s.Start(ctx)
}

func (s *process) pid() int {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.cmd == nil {
		return 0
	}

	return s.cmd.Process.Pid
}

type processSite struct {
	processes []*process
	mu        sync.Mutex
	cuts      map[[2]int]bool
}

func (s *processSite) Servers() []Server {
	var out []Server
	for _, p := range s.processes {
		out = append(out, p)
	}

	return out
}

func (s *processSite) isCut(i, j int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.cuts[[2]int{min(i, j), max(i, j)}]
}

func (s *processSite) set(i, j int, cut bool) {
	s.mu.Lock()
	s.cuts[[2]int{min(i, j), max(i, j)}] = cut
	s.mu.Unlock()
	s.processes[i].relay.change(j)
	s.processes[j].relay.change(i)
}

func (s *processSite) Cut(_ context.Context, i, j int) error {
	if _, err := os.Stat("/proc/net/tcp"); err != nil {
		return fmt.Errorf("%w: it needs /proc to know who connects", ErrNotHere)
	}

	s.set(i, j, true)

	return nil
}

func (s *processSite) Heal(_ context.Context, i, j int) error {
	s.set(i, j, false)
	return nil
}

func (s *processSite) Close(ctx context.Context) error {
	var errs []error
	for _, p := range s.processes {
		errs = append(errs, p.Kill(ctx))
		if p.relay != nil {
			p.relay.close()
		}

		errs = append(errs, os.RemoveAll(p.dir))
	}

	return errors.Join(errs...)
}

// relay stands before the endpoint of one server, so that the connections of one peer can be held up.
type relay struct {
	site     *processSite
	index    int
	listener net.Listener
	mu       sync.Mutex
	open     sync.Cond
	conns    map[*relayed]struct{}
}

// relayed is a connection of a peer and the one to the endpoint behind it.
type relayed struct {
	from     int
	in, out  net.Conn
	closed   bool
	hadToCut bool
}

func newRelay(site *processSite, index int) (*relay, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}

	r := &relay{site: site, index: index, listener: l, conns: map[*relayed]struct{}{}}
	r.open.L = &r.mu
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}

			go r.serve(c)
		}
	}()

	return r, nil
}

func (r *relay) serve(in net.Conn) {
	c := &relayed{from: r.dialer(in), in: in}
	if c.from < 0 {
		in.Close() // nobody could cut it; the peer dials again
		return
	}

	r.mu.Lock()
	r.conns[c] = struct{}{}
	r.mu.Unlock()
	defer r.drop(c)

	if !r.pass(c) {
		return
	}

	out, err := net.DialTimeout("tcp", "127.0.0.1:"+strconv.Itoa(r.site.processes[r.index].endpoint), 5*time.Second)
	if err != nil {
		return
	}

	r.mu.Lock()
	c.out = out
	r.mu.Unlock()
	go func() {
		defer r.drop(c)
		r.copy(c, in, out)
	}()
	r.copy(c, out, in)
}

func (r *relay) copy(c *relayed, to io.Writer, from io.Reader) {
	buffer := make([]byte, 32<<10)
	for {
		n, err := from.Read(buffer)

		if !r.pass(c) {
			return
		}

		if _, failed := to.Write(buffer[:n]); err != nil || failed != nil {
			return
		}
	}
}

// pass waits while the network is cut. A connection that had to wait is given up: TCP would have done so.
func (r *relay) pass(c *relayed) bool {
	r.mu.Lock()
	defer r.mu.Unlock()

	for !c.closed && r.site.isCut(c.from, r.index) {
		c.hadToCut = true
		r.open.Wait()
	}

	return !c.closed && !c.hadToCut
}

func (r *relay) drop(c *relayed) {
	r.mu.Lock()
	defer r.mu.Unlock()
	c.closed = true
	delete(r.conns, c)
	c.in.Close()

	if c.out != nil {
		c.out.Close()
	}

	r.open.Broadcast()
}

// change tells the connections of a peer that its cut was made or healed.
func (r *relay) change(int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.open.Broadcast()
}

func (r *relay) close() {
	r.listener.Close()
	r.mu.Lock()
	defer r.mu.Unlock()

	for c := range r.conns {
		c.closed = true
		c.in.Close()

		if c.out != nil {
			c.out.Close()
		}
	}

	r.open.Broadcast()
}

// dialer finds out which server has made a connection: all come from 127.0.0.1.
func (r *relay) dialer(c net.Conn) int {
	a, ok := c.RemoteAddr().(*net.TCPAddr)
	if !ok {
		return -1
	}

	// The list of sockets is read in pieces, and may lack one while others come and go.
	inode := ""
	for range 5 {
		inode = socketInode(a.Port)
		if inode != "" {
			break
		}
	}

	for i, s := range r.site.processes {
		dir := fmt.Sprintf("/proc/%d/fd", s.pid())
		fds, _ := os.ReadDir(dir)
		for _, fd := range fds {
			if to, _ := os.Readlink(filepath.Join(dir, fd.Name())); inode != "" && to == "socket:["+inode+"]" {
				return i
			}
		}
	}

	return -1
}

// socketInode finds the socket whose own port on loopback is this one; empty where there is no /proc.
func socketInode(port int) string {
	text, _ := os.ReadFile("/proc/net/tcp")
	own := fmt.Sprintf("0100007F:%04X", port)
	for line := range strings.SplitSeq(string(text), "\n") {
		if f := strings.Fields(line); len(f) > 9 && f[1] == own {
			return f[9]
		}
	}

	return ""
}
