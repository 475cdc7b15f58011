//go:build linux

package volume

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// ReadMounts returns the mount points of this container, and for each whether its files outlive the pod. It asks the
// kernel, so that it also finds a volume that is no longer in the spec or that a webhook has added. readFile is
// os.ReadFile outside tests.
func ReadMounts(options config.Options, readFile func(string) ([]byte, error)) (config.Mounts, error) {
	text, err := readFile("/proc/self/mountinfo")
	if err != nil {
		return nil, err
	}

	mounts := config.Mounts{}
	for line := range strings.Lines(string(text)) {
		// The fields are described in proc_pid_mountinfo(5). The type of the file system follows the dash.
		mountInfo, fileSystem, _ := strings.Cut(line, " - ")

		fields := strings.Fields(mountInfo)
		// The fourth field is the source directory, and the fifth is the mount point, with spaces escaped.
		if len(fields) < 5 {
			continue
		}

		source := fields[3]
		mountPoint := strings.ReplaceAll(fields[4], `\040`, " ")
		isEphemeral := strings.HasPrefix(fileSystem, "tmpfs ") || strings.Contains(source, "/kubernetes.io~empty-dir/")
		mounts[mountPoint] = !isEphemeral
	}

	// What the options say about a directory overrides that guess.
	for _, dir := range options.Ephemeral {
		mounts[dir] = false
	}

	for _, kind := range options.Mounted() {
		mounts[options.VolumeDir(kind)] = true
	}

	return mounts, nil
}
