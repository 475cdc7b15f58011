package e2e

import (
	"bytes"
	"encoding/json"
	"io"
	"net"
	"net/url"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"
)

// link is a way to the API server that holds up the first connection which has sent some bytes.
type link struct {
	// flags make the plugin use the link.
	flags []string
	held  chan struct{}
	cut   chan bool
}

func (e *env) link(t *testing.T, bytes int64) *link {
	t.Helper()

	target, err := url.Parse(e.config.Host)
	if err != nil {
		t.Fatal(err)
	}

	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { _ = listener.Close() })
	l := &link{
		flags: []string{"--server", "https://" + listener.Addr().String(), "--tls-server-name", target.Hostname()},
		held:  make(chan struct{}),
		cut:   make(chan bool, 1),
	}
	var first sync.Once
	relay := func(from net.Conn) {
		defer func() { _ = from.Close() }()

		to, err := new(net.Dialer).DialContext(t.Context(), "tcp", target.Host)
		if err != nil {
			return
		}

		defer func() { _ = to.Close() }()
		go func() {
			_, _ = io.Copy(from, to) // until either side closes
			_ = from.Close()
		}()

		if _, err := io.CopyN(to, from, bytes); err != nil {
			return
		}

		cut := false
		first.Do(func() {
			close(l.held)
			cut = <-l.cut
		})

		if !cut {
			_, _ = io.Copy(to, from)
		}
	}
	go func() {
		for c, err := listener.Accept(); err == nil; c, err = listener.Accept() {
			go relay(c)
		}
	}()

	return l
}

// await returns when a connection of a command is held up.
func (l *link) await(t *testing.T, r *running) {
	t.Helper()

	select {
	case <-l.held:
	case <-r.ended:
		t.Fatalf("the command has ended early: %+v", r.wait(t))
	case <-time.After(10 * time.Minute):
		t.Fatal("the command has not sent enough")
	}
}

// resume lets the connection continue, or cuts it.
func (l *link) resume(cut bool) { l.cut <- cut }

// running is a program in the background.
type running struct {
	*exec.Cmd
	stdout, stderr bytes.Buffer
	ended          chan struct{}
}

func (e *env) start(t *testing.T, args ...string) *running {
	t.Helper()
	return e.startProgram(t, filepath.Join(e.bin, "kubectl-mssql"), append(args, "--timeout", "10m")...)
}

func (e *env) startProgram(t *testing.T, path string, args ...string) *running {
	t.Helper()

	r := &running{Cmd: exec.CommandContext(t.Context(), path, args...), ended: make(chan struct{})}
	r.Env = e.environ()

	r.Stdout = &r.stdout
	r.Stderr = &r.stderr
	if err := r.Start(); err != nil {
		t.Fatal(err)
	}

	go func() {
		_ = r.Wait() // the result has the exit code
		close(r.ended)
	}()

	return r
}

func (r *running) wait(t *testing.T) result {
	t.Helper()
	<-r.ended
	t.Logf("%q: exit %d\n%s%.300s", r.Args[1:], r.ProcessState.ExitCode(), &r.stderr, &r.stdout)

	return result{stdout: r.stdout.String(), stderr: r.stderr.String(), code: r.ProcessState.ExitCode()}
}

// uploadFigures are those in the result of database import.
type uploadFigures struct {
	Bytes, SentBytes int64
	Seconds          float64
}

func uploadOf(t *testing.T, r result) uploadFigures {
	t.Helper()

	var doc struct {
		Request struct{ Upload uploadFigures }
	}
	if err := json.Unmarshal([]byte(r.stdout), &doc); err != nil || doc.Request.Upload.Bytes == 0 {
		t.Fatalf("the result has no upload: %v\n%s", err, r.stdout)
	}

	return doc.Request.Upload
}
