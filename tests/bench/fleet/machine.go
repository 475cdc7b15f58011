//go:build linux

package main

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// process is a process ID.
type process int

// childProcess returns the process with that name which this one has started.
func childProcess(name string) (process, error) {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return 0, err
	}

	for _, entry := range entries {
		status := "/proc/" + entry.Name() + "/status"
		if procField(status, "PPid") == strconv.Itoa(os.Getpid()) && procField(status, "Name") == name {
			id, err := strconv.Atoi(entry.Name())
			return process(id), err
		}
	}

	return 0, fmt.Errorf("no child process has the name %s", name)
}

// cpu returns the processor time of all threads.
func (p process) cpu() (time.Duration, error) {
	const scheduled = 2 // the clock that clock_getcpuclockid(3) names
	return readClock(^int32(p)<<3 | scheduled)
}

func readClock(id int32) (time.Duration, error) {
	var t unix.Timespec
	if err := unix.ClockGettime(id, &t); err != nil {
		return 0, fmt.Errorf("read the processor time: %w", err)
	}

	return time.Duration(t.Nano()), nil
}

// peakMiB returns the largest resident size since the start, or since resetPeak.
func (p process) peakMiB() (float64, error) {
	kiB, err := strconv.ParseFloat(strings.TrimSuffix(procField(fmt.Sprintf("/proc/%d/status", p), "VmHWM"), " kB"), 64)
	return kiB / 1024, err
}

func (p process) resetPeak() error {
	return os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", p), []byte("5"), 0)
}

// procField returns the value of the first line "name: value" in a file, or "".
func procField(file, name string) string {
	text, _ := os.ReadFile(file)
	for line := range strings.Lines(string(text)) {
		if key, value, _ := strings.Cut(line, ":"); strings.TrimSpace(key) == name {
			return strings.TrimSpace(value)
		}
	}

	return ""
}

// idle returns how long all cores together have had nothing to do since the boot.
func idle() (time.Duration, error) {
	text, err := os.ReadFile("/proc/uptime")
	if err != nil {
		return 0, err
	}

	_, seconds, _ := strings.Cut(strings.TrimSpace(string(text)), " ")

	return time.ParseDuration(seconds + "s")
}

// stolen returns how long a hypervisor has withheld the cores since the boot.
func stolen() (time.Duration, error) {
	const column, tick = 8, 10 * time.Millisecond // proc_stat(5)

	text, err := os.ReadFile("/proc/stat")
	if err != nil {
		return 0, err
	}

	ticks, err := strconv.ParseInt(strings.Fields(string(text))[column], 10, 64)

	return time.Duration(ticks) * tick, err
}

func hardware() string {
	return fmt.Sprintf(
		"%d cores of %s, %s", runtime.NumCPU(), procField("/proc/cpuinfo", "model name"), runtime.Version(),
	)
}

// yardstick returns the processor time of 1,000 P-256 verifications, by which runs on different machines compare.
func yardstick() (time.Duration, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return 0, err
	}

	digest := sha256.Sum256(nil)

	signature, err := ecdsa.SignASN1(rand.Reader, key, digest[:])
	if err != nil {
		return 0, err
	}

	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	before, errBefore := readClock(unix.CLOCK_THREAD_CPUTIME_ID)

	for range 1000 {
		ecdsa.VerifyASN1(&key.PublicKey, digest[:], signature)
	}

	after, err := readClock(unix.CLOCK_THREAD_CPUTIME_ID)

	return after - before, errors.Join(errBefore, err)
}

// pause waits, and returns false if ctx ends first.
func pause(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()

	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// until repeats try until it succeeds, and otherwise returns its last error.
func until(ctx context.Context, limit, every time.Duration, try func() error) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	for {
		err := try()
		if err == nil {
			return nil
		}

		if !pause(ctx, every) {
			return fmt.Errorf("not within %s: %w", limit, err)
		}
	}
}
