//go:build linux

package sqlservr

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// These are the exit codes of sqlservr on a node that it cannot run on.
const (
	exitAborted      = 128 + int(syscall.SIGABRT)
	exitSegmentation = 128 + int(syscall.SIGSEGV) // also what the watchdog of sqlservr passes on
)

// lacksIPv6 reports whether the kernel refuses IPv6 sockets (ipv6.disable=1). sqlservr then cannot connect to host names,
// which all endpoint addresses use.
func lacksIPv6(socket func(domain, kind, protocol int) (int, error)) bool {
	fd, err := socket(unix.AF_INET6, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err == nil {
		_ = unix.Close(fd)
	}

	return errors.Is(err, unix.EAFNOSUPPORT)
}

// findNodeProblem returns a known problem of this node that makes sqlservr exit at once, with its remedy, or ""
// if it finds none.
// sqlservr itself prints only error numbers.
func findNodeProblem(code int, read func(string) ([]byte, error)) string {
	text := func(name string) string {
		b, err := read(name)
		if err != nil {
			return ""
		}

		return strings.TrimSpace(string(b))
	}
	used, usedErr := strconv.ParseInt(text("/proc/sys/fs/aio-nr"), 10, 64)

	most, mostErr := strconv.ParseInt(text("/proc/sys/fs/aio-max-nr"), 10, 64)
	cpu := text("/proc/cpuinfo")
	switch {
	// A server reserves about 5,120 asynchronous I/O requests.
	case usedErr == nil && mostErr == nil && most-used < 5120:
		return fmt.Sprintf("the node has too few asynchronous I/O requests left (%d of %d are in use): "+
			"set the kernel setting fs.aio-max-nr to 1048576 on the node", used, most)
	case code == exitSegmentation && strings.Contains(cpu, "flags") && !strings.Contains(cpu, " avx "):
		return "the node's CPU has no AVX: SQL Server 2025 needs CU1 or newer there"
	case code == exitAborted && isKernelAtLeast(text("/proc/sys/kernel/osrelease"), 6, 7):
		return "the node's kernel is 6.7 or newer: SQL Server 2022 needs CU12 or newer there"
	}

	return ""
}

// isKernelAtLeast reports whether a kernel release, such as 6.8.0-45-generic, is major.minor or newer.
func isKernelAtLeast(release string, major, minor int) bool {
	var a, b int
	if n, err := fmt.Sscanf(release, "%d.%d", &a, &b); n != 2 || err != nil {
		return false
	}

	return a > major || (a == major && b >= minor)
}

// ExitText describes an unexpected exit of sqlservr, with the likely cause if the node has a known problem.
func ExitText(c *Process) string {
	text := "sqlservr " + c.Describe()
	if why := findNodeProblem(c.ExitCode(), os.ReadFile); why != "" {
		text += ": " + why
	}

	return text
}
