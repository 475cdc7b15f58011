//go:build linux

package sqlservr

import (
	"fmt"
	"os"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"
)

const (
	helperNice = 10
	// The lowest level of the best-effort class of ioprio_set(2). The idle class can starve, and a log
	// backup must arrive.
	helperIOPriority   = 2<<13 | 7
	ioPriorityOfGroup  = 2
	ioPriorityOfThread = 1
)

// Helper returns a function that starts argv as a process that yields to SQL Server: it has a low priority for
// processor and disk, and is the kernel's first choice when memory runs out. wait says how it exited. kill ends only
// that process, unlike [Process.Kill], and does nothing after its exit.
func (r *Reaper) Helper(argv, env []string) func(stdin, stdout *os.File) (wait func() string, kill func(), err error) {
	return func(stdin, stdout *os.File) (func() string, func(), error) {
		p, err := r.Start(argv, env, "", []*os.File{stdin, stdout, os.Stderr})
		if err != nil {
			return nil, nil, err
		}

		p.lowerPriority()
		wait := func() string {
			<-p.Ended
			return p.Describe()
		}

		return wait, func() { _ = p.Signal(syscall.SIGKILL) }, nil
	}
}

// lowerPriority addresses the process group, because priorities belong to threads. A sandbox can refuse each step, and the
// work must still be done.
func (c *Process) lowerPriority() {
	c.reaper.mu.Lock()
	defer c.reaper.mu.Unlock()

	if c.reaped {
		return
	}

	_ = unix.Setpriority(unix.PRIO_PGRP, c.PID, helperNice)
	_, _, _ = unix.Syscall(unix.SYS_IOPRIO_SET, ioPriorityOfGroup, uintptr(c.PID), helperIOPriority)
	_ = os.WriteFile(fmt.Sprintf("/proc/%d/oom_score_adj", c.PID), []byte("1000"), 0)
}

// DemoteSelf gives the calling process the priorities of a helper. It addresses each thread, because a process that the
// kubelet has started need not lead its process group.
func DemoteSelf() {
	threads, _ := os.ReadDir("/proc/self/task")
	for _, t := range threads {
		if id, err := strconv.Atoi(t.Name()); err == nil {
			_ = unix.Setpriority(unix.PRIO_PROCESS, id, helperNice)
			_, _, _ = unix.Syscall(unix.SYS_IOPRIO_SET, ioPriorityOfThread, uintptr(id), helperIOPriority)
		}
	}

	_ = os.WriteFile("/proc/self/oom_score_adj", []byte("1000"), 0)
}
