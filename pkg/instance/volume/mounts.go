//go:build linux

package volume

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// ReadMounts returns the mounts of this container, so that a volume also counts that is not in the spec any more, or
// that a webhook has added. read is os.ReadFile outside tests.
func ReadMounts(o config.Options, read func(string) ([]byte, error)) (config.Mounts, error) {
	text, err := read("/proc/self/mountinfo")
	if err != nil {
		return nil, err
	}

	mounts := config.Mounts{}
	for line := range strings.Lines(string(text)) {
		// The fields are described in proc_pid_mountinfo(5).
		before, after, _ := strings.Cut(line, " - ")

		fields := strings.Fields(before)
		if len(fields) < 5 {
			continue
		}

		source := fields[3]
		point := strings.ReplaceAll(fields[4], `\040`, " ")
		mounts[point] = !strings.HasPrefix(after, "tmpfs ") && !strings.Contains(source, "/kubernetes.io~empty-dir/")
	}

	for _, dir := range o.Ephemeral {
		mounts[dir] = false
	}

	for _, kind := range o.Mounted() {
		mounts[o.VolumeDir(kind)] = true
	}

	return mounts, nil
}
