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
	// helperNice is the processor priority of a helper; see setpriority(2).
	helperNice = 10
	// helperIOPriority is the lowest level of the best-effort class of ioprio_set(2). The idle class can starve, and a
	// log backup must arrive.
	helperIOPriority = 2<<13 | 7
	// ioPriorityOfGroup and ioPriorityOfThread tell ioprio_set(2) what kind of ID it gets.
	ioPriorityOfGroup  = 2
	ioPriorityOfThread = 1
)

// HelperStarter returns a function that starts argv as a helper process with low priority, so that it does not slow SQL
// Server down. The kernel also kills the helper first when memory runs out.
//
// The start returns two functions. wait blocks until the helper has exited, and describes the exit. kill ends the
// helper, and no other process.
func (r *Reaper) HelperStarter(
	argv, env []string,
) func(stdin, stdout *os.File) (wait func() string, kill func(), err error) {
	return func(stdin, stdout *os.File) (func() string, func(), error) {
		process, err := r.Start(argv, env, "", []*os.File{stdin, stdout, os.Stderr})
		if err != nil {
			return nil, nil, err
		}

		process.lowerPriority()

		wait := func() string {
			<-process.Ended
			return process.Describe()
		}
		kill := func() { _ = process.Signal(syscall.SIGKILL) }

		return wait, kill, nil
	}
}

// lowerPriority gives the process a low priority for processor and disk, and makes it the kernel's first choice when
// memory runs out. It addresses the process group, because priorities belong to threads. It ignores errors: a sandbox
// can refuse each step, and the process must still do its work.
func (p *Process) lowerPriority() {
	p.reaper.mu.Lock()
	defer p.reaper.mu.Unlock()

	if p.reaped {
		return
	}

	_ = unix.Setpriority(unix.PRIO_PGRP, p.PID, helperNice)
	_, _, _ = unix.Syscall(unix.SYS_IOPRIO_SET, ioPriorityOfGroup, uintptr(p.PID), helperIOPriority)
	_ = os.WriteFile(fmt.Sprintf("/proc/%d/oom_score_adj", p.PID), []byte("1000"), 0)
}

// LowerOwnPriority gives the calling process a low priority for processor and disk, and makes it the kernel's first
// choice when memory runs out. That protects SQL Server. It addresses each thread, because a process that the kubelet
// has started need not lead its process group. Errors are ignored.
func LowerOwnPriority() {
	threads, _ := os.ReadDir("/proc/self/task")
	for _, thread := range threads {
		if id, err := strconv.Atoi(thread.Name()); err == nil {
			_ = unix.Setpriority(unix.PRIO_PROCESS, id, helperNice)
			_, _, _ = unix.Syscall(unix.SYS_IOPRIO_SET, ioPriorityOfThread, uintptr(id), helperIOPriority)
		}
	}

	_ = os.WriteFile("/proc/self/oom_score_adj", []byte("1000"), 0)
}
