//go:build linux

package csi

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	csispec "github.com/container-storage-interface/spec/lib/go/csi"
	"golang.org/x/sys/unix"
)

func (s *controllerServer) ControllerPublishVolume(
	_ context.Context,
	r *csispec.ControllerPublishVolumeRequest,
) (*csispec.ControllerPublishVolumeResponse, error) {
	if _, err := s.store.get(r.GetVolumeId()); err != nil {
		return nil, volumeError(err)
	}

	return &csispec.ControllerPublishVolumeResponse{}, nil
}

// ControllerUnpublishVolume kills the programs that serve the node's mounts. One that is frozen dies
// before it does anything else.
func (s *controllerServer) ControllerUnpublishVolume(
	_ context.Context,
	r *csispec.ControllerUnpublishVolumeRequest,
) (*csispec.ControllerUnpublishVolumeResponse, error) {
	v, err := s.store.get(r.GetVolumeId())
	if err != nil && !errors.Is(err, errNoVolume) {
		return nil, volumeError(err)
	}

	prefix := s.store.mountPrefix(v.ID, r.GetNodeId())
	records, _ := filepath.Glob(prefix + "*")
	for _, record := range records {
		pid, _ := strconv.Atoi(strings.TrimPrefix(record, prefix))

		started, _ := os.ReadFile(record)
		runs, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid)) // the ID may have been given to another program
		if v.Detach == DetachRevokes && len(runs) > 0 && string(runs) == string(started) {
			if err := unix.Kill(pid, unix.SIGKILL); err != nil {
				return nil, volumeError(err)
			}
		}
	}

	return &csispec.ControllerUnpublishVolumeResponse{}, nil
}

// mountPrefix, with a process ID, names the file that holds the command line of a mount's program.
func (s *store) mountPrefix(id, node string) string {
	return filepath.Join(s.path(id), "mount."+node+".")
}

// mountRevocable mounts through bindfs. As with a disk on two machines, one mount does not see the locks of another.
func (s *nodeServer) mountRevocable(ctx context.Context, v volume, target string) error {
	mounted := func() bool {
		var fs unix.Statfs_t
		return unix.Statfs(target, &fs) == nil && fs.Type == unix.FUSE_SUPER_MAGIC
	}
	if mounted() {
		return nil
	}

	c := exec.Command("bindfs", "-f", s.store.dataPath(v.ID), target)
	c.Stderr = os.Stderr
	if err := c.Start(); err != nil {
		return err
	}

	ended := make(chan error, 1)
	go func() { ended <- c.Wait() }()

	if err := os.WriteFile(
		s.store.mountPrefix(v.ID, s.node)+strconv.Itoa(c.Process.Pid),
		[]byte(strings.Join(c.Args, "\x00")+"\x00"),
		0o644,
	); err != nil {
		return errors.Join(err, c.Process.Kill())
	}

	for !mounted() {
		select {
		case err := <-ended:
			return fmt.Errorf("bindfs has exited: %w", err)
		case <-ctx.Done():
			return errors.Join(ctx.Err(), c.Process.Kill())
		case <-time.After(20 * time.Millisecond):
		}
	}

	return nil
}
