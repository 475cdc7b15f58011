// Package stores starts object stores of other projects for tests: SeaweedFS for S3, Azurite for Azure and Versity's
// gateway for a share. All check signatures. They listen on loopback only, with their telemetry off, and are installed
// into the cache on first use.
package stores

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/ports"
)

const loopback = "127.0.0.1"

func freePorts(t testing.TB, n int) []int {
	t.Helper()

	free, err := ports.Free(n)
	if err != nil {
		t.Fatal(err)
	}

	return free
}

func address(port int) string { return fmt.Sprintf("%s:%d", loopback, port) }

func writeFile(t testing.TB, dir, name string, data []byte) string {
	t.Helper()

	file := filepath.Join(dir, name)
	if err := os.WriteFile(file, data, 0o600); err != nil {
		t.Fatal(err)
	}

	return file
}

// serve runs a program in dir until the test ends, and returns when ready succeeds. The program gets none of the test's
// variables, so it finds no proxy, cloud account or configuration of the user.
func serve(t testing.TB, dir string, env, argv []string, ready func() error) *process {
	t.Helper()

	log, err := os.Create(filepath.Join(dir, "server.log"))
	if err != nil {
		t.Fatal(err)
	}

	defer log.Close()
	c := exec.Command(argv[0], argv[1:]...)
	c.Dir = dir
	c.Env = append(env, "HOME="+dir, "TMPDIR="+dir)
	c.Stdout = log
	c.Stderr = log
	dieWithParent(c)

	if err := c.Start(); err != nil {
		t.Fatal(err)
	}

	exited := make(chan struct{})
	go func() {
		_ = c.Wait()
		close(exited)
	}()
	p := &process{os: c.Process, exited: exited}
	t.Cleanup(func() {
		p.Kill()

		if text, _ := os.ReadFile(log.Name()); t.Failed() {
			t.Logf("the log of %s ends:\n%s", argv[0], text[max(0, len(text)-4000):])
		}
	})

	limit := time.After(3 * time.Minute)
	for err = ready(); err != nil; err = ready() {
		select {
		case <-time.After(100 * time.Millisecond):
			continue
		case <-exited:
		case <-limit:
		}

		t.Fatalf("%s is not ready: %v", argv[0], err)
	}

	return p
}

type process struct {
	os     *os.Process
	exited <-chan struct{}
}

// Kill returns when the program has ended.
func (p *process) Kill() {
	_ = p.os.Kill()
	<-p.exited
}
