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

// lacksIPv6 reports whether the kernel refuses IPv6 sockets (ipv6.disable=1). sqlservr then cannot connect to host
// names, which all endpoint addresses use.
func lacksIPv6(socket func(domain, kind, protocol int) (int, error)) bool {
	fd, err := socket(unix.AF_INET6, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err == nil {
		_ = unix.Close(fd)
	}

	return errors.Is(err, unix.EAFNOSUPPORT)
}

// findNodeProblem returns a known problem of this node that makes sqlservr exit at once, with its remedy, or "" if it
// finds none. sqlservr itself prints only error numbers.
func findNodeProblem(exitCode int, readFile func(string) ([]byte, error)) string {
	// A server reserves about this many asynchronous I/O requests.
	const aioPerServer = 5120

	readText := func(name string) string {
		content, err := readFile(name)
		if err != nil {
			return ""
		}

		return strings.TrimSpace(string(content))
	}

	aioUsed, usedErr := strconv.ParseInt(readText("/proc/sys/fs/aio-nr"), 10, 64)
	aioMax, maxErr := strconv.ParseInt(readText("/proc/sys/fs/aio-max-nr"), 10, 64)
	lacksAIO := usedErr == nil && maxErr == nil && aioMax-aioUsed < aioPerServer

	cpuInfo := readText("/proc/cpuinfo")
	lacksAVX := strings.Contains(cpuInfo, "flags") && !strings.Contains(cpuInfo, " avx ")

	switch {
	case lacksAIO:
		return fmt.Sprintf("the node has too few asynchronous I/O requests left (%d of %d are in use): "+
			"set the kernel setting fs.aio-max-nr to 1048576 on the node", aioUsed, aioMax)
	case exitCode == exitSegmentation && lacksAVX:
		return "the node's CPU has no AVX: SQL Server 2025 needs CU1 or newer there"
	case exitCode == exitAborted && isKernelAtLeast(readText("/proc/sys/kernel/osrelease"), 6, 7):
		return "the node's kernel is 6.7 or newer: SQL Server 2022 needs CU12 or newer there"
	}

	return ""
}

// isKernelAtLeast reports whether a kernel release, such as 6.8.0-45-generic, is minMajor.minMinor or newer.
func isKernelAtLeast(release string, minMajor, minMinor int) bool {
	var major, minor int
	if n, err := fmt.Sscanf(release, "%d.%d", &major, &minor); n != 2 || err != nil {
		return false
	}

	return major > minMajor || (major == minMajor && minor >= minMinor)
}

// NodeProblem returns the known problem of this node that explains why the process has failed, or "".
func NodeProblem(process *Process) string {
	if process.ExitCode() == 0 {
		return ""
	}

	return findNodeProblem(process.ExitCode(), os.ReadFile)
}

// ExitText describes an unexpected exit of sqlservr, with the likely cause if the node has a known problem.
func ExitText(process *Process) string {
	text := "sqlservr " + process.Describe()
	if problem := NodeProblem(process); problem != "" {
		text += ": " + problem
	}

	return text
}
