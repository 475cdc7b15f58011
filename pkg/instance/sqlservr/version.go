//go:build linux

package sqlservr

import (
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"time"
)

const (
	// versionTimeout is how long sqlservr can take to print its version. It normally exits at once.
	versionTimeout = 20 * time.Second
	maxVersionText = 1 << 16
)

var versionLine = regexp.MustCompile(`(?m)^\s*Version\s+(\d+(?:\.\d+){3})\s*$`)

// Version asks the program for its version. With PAL_PROGRAM_INFO, sqlservr prints it and exits without
// opening a database.
func (r *Reaper) Version(program string, environ []string) (string, error) {
	readEnd, writeEnd, err := os.Pipe()
	if err != nil {
		return "", err
	}

	defer func() { _ = readEnd.Close() }()

	environ = append(slices.Clip(environ), "PAL_PROGRAM_INFO=1")
	process, err := r.Start([]string{program}, environ, "/", []*os.File{nil, writeEnd, writeEnd})
	_ = writeEnd.Close() // The child has its own copy, so the read below ends when the child exits.

	if err != nil {
		return "", err
	}

	defer process.KillRemainingGroup()

	// Closing the pipe also ends the read if the program hangs.
	timer := time.AfterFunc(versionTimeout, func() { _ = readEnd.Close() })
	defer timer.Stop()

	output, err := io.ReadAll(io.LimitReader(readEnd, maxVersionText))
	if match := versionLine.FindSubmatch(output); match != nil {
		return string(match[1]), nil
	}

	return "", errors.Join(fmt.Errorf("%s did not print its version", program), err)
}

// Fingerprint returns a text that changes with the program file, or "" if there is no such file.
func Fingerprint(program string) string {
	info, err := os.Stat(program)
	if err != nil {
		return ""
	}

	return fmt.Sprintf("%d bytes, %d", info.Size(), info.ModTime().Unix())
}
