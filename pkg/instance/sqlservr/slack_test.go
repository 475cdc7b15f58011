//go:build linux

package sqlservr

import (
	"io"
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/timerslack"
)

func TestRelaxTimers_SparesChildren(t *testing.T) {
	slack := func() int {
		n, _ := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
		return n
	}
	r := NewReaper()
	before := slack()

	if err := r.RelaxTimers(); err != nil {
		t.Skip(err)
	}

	defer func() {
		_, _, _ = syscall.AllThreadsSyscall(syscall.SYS_PRCTL, unix.PR_SET_TIMERSLACK, uintptr(before), 0)
	}()

	out, childOut, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}

	defer out.Close()
	p, err := r.Start([]string{
		"/bin/sh",
		"-c",
		"read n </proc/$$/timerslack_ns; echo $n",
	}, nil, "", []*os.File{nil, childOut})
	childOut.Close()

	if err != nil {
		t.Fatal(err)
	}

	defer func() { _, _ = syscall.Wait4(p.PID, nil, 0, nil) }()

	if text, _ := io.ReadAll(out); strings.TrimSpace(string(text)) != strconv.Itoa(before) {
		t.Errorf("the child has a slack of %q ns, want %d", text, before)
	}

	if got := slack(); got != int(timerslack.Relaxed) {
		t.Errorf("this process has a slack of %d ns, want %d", got, timerslack.Relaxed)
	}
}
