package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/readings"
)

// SQL Server runs as two processes: a watchdog, and a child that serves (FG 7.1). The child outlives a killed
// watchdog. These variables make the simulator do the same.
const (
	watchdogVariable = "MSSQLSIM_WATCHDOG"
	childVariable    = "MSSQLSIM_WATCHDOG_CHILD"
)

// isWatchdog reports whether this process must start and watch a child, instead of serving.
func isWatchdog(getenv func(string) string) bool {
	return isTrue(getenv(watchdogVariable)) && getenv(childVariable) == ""
}

// runWatchdog runs the child, passes signals on, and ends with its exit code.
func runWatchdog(args, environ []string, stdout, stderr io.Writer) int {
	self, err := os.Executable()
	if err != nil {
		fmt.Fprintf(stderr, "sqlservr: find the own program: %v\n", err)
		return exitRefused
	}

	child := exec.Command(self, args...)
	child.Env = append(environ, childVariable+"=1")
	child.Stdout = stdout
	child.Stderr = stderr
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, syscall.SIGTERM, os.Interrupt)
	defer signal.Stop(signals)

	if err := child.Start(); err != nil {
		fmt.Fprintf(stderr, "sqlservr: start the child: %v\n", err)
		return exitRefused
	}

	done := make(chan error, 1)
	go func() { done <- child.Wait() }()

	for {
		select {
		case s := <-signals:
			_ = child.Process.Signal(s)
		case err := <-done:
			code := childExitCode(err)
			if code == goCrashed {
				code = exitAborted
				writeCrashDump(child.Env, child.Process.Pid, stderr)
			}

			return code
		}
	}
}

const (
	// goCrashed is the exit code of a Go program that has crashed, for example from SIGABRT or SIGSEGV.
	goCrashed   = 2
	exitAborted = 134
)

// writeCrashDump writes a stand-in for SQL Server's crash dump, and delays the watchdog's exit by the time that a dump
// takes.
func writeCrashDump(environ []string, pid int, stderr io.Writer) {
	s, err := readSettings(nil, environ, time.Now(), readings.Seen())
	if err != nil || s.noDump {
		return
	}

	name := filepath.Join(s.root, "log", fmt.Sprintf("core.sqlservr.%d.gdmp", pid))
	if err := os.WriteFile(name, []byte("a dump\n"), 0o600); err != nil {
		fmt.Fprintf(stderr, "sqlservr: write a dump: %v\n", err)
	}

	time.Sleep(s.dumpTime)
}

// childExitCode converts the result of Wait to an exit code. As in a shell, death by a signal is 128 plus its number.
func childExitCode(err error) int {
	var exit *exec.ExitError
	switch {
	case err == nil:
		return exitOK
	case !errors.As(err, &exit):
		return exitRefused
	case exit.ExitCode() >= 0:
		return exit.ExitCode()
	}

	if status, ok := exit.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		return 128 + int(status.Signal())
	}

	return exitRefused
}
