//go:build linux

package instance

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// engineMode makes the test binary the second process of sqlservr, which has the databases and the port.
const engineMode = "engine"

// fakeEngine fills memory, so that it takes longer to exit than its parent, and waits to be killed.
func fakeEngine() int {
	if _, err := unix.Mmap(
		-1, 0, 512<<20, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED|unix.MAP_ANON|unix.MAP_POPULATE,
	); err != nil {
		return 1
	}

	fmt.Println("ready")
	<-time.After(2 * time.Minute)

	return 1
}

func startEngine() error {
	cmd := exec.Command(os.Args[0]) //nolint:gosec // the test binary itself
	cmd.Env = append(os.Environ(), serverMode+"="+engineMode)

	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}

	if err := cmd.Start(); err != nil {
		return err
	}

	_, err = bufio.NewReader(out).ReadString('\n')

	return err
}

// The end of the container counts as proof that the server cannot write (R8).
func TestRun_WaitsForEveryProcessOfTheServer(t *testing.T) {
	t.Parallel()

	for _, kind := range []string{"crash", "run", "stubborn"} {
		t.Run(kind, func(t *testing.T) {
			cfg := standalone(t)
			cfg.StopTimeout.Duration = 500 * time.Millisecond
			dir, o := prepareRun(t, cfg)
			r := startRun(t, dir, o, kind+":"+engineMode, "db-0")
			eventually(t, "both processes run", func() bool { return r.out.has("sqlservr: started") })

			group := r.started().PID
			if kind != "crash" {
				r.signal(syscall.SIGTERM)
			}

			r.ended()

			if err := syscall.Kill(-group, 0); !errors.Is(err, syscall.ESRCH) {
				t.Error("a process of the server outlived its manager")
			}
		})
	}
}
