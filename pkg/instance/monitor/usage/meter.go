//go:build linux

package usage

import (
	"context"
	"fmt"
	"io/fs"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// measureInterval is short because a transaction log can fill a volume within minutes, and a measurement
	// costs microseconds.
	measureInterval = 5 * time.Second
	// maxMeasurementAge is the age from which a measurement is no longer reported, for example because
	// the file system hangs.
	maxMeasurementAge = time.Minute
)

// Meter measures the volumes of one server. It is safe for concurrent use.
type Meter struct {
	*local.Server
	// histories is used only by Loop.
	histories map[v1alpha1.VolumeKind]*history

	mu           sync.Mutex
	last         map[v1alpha1.VolumeKind]measurement
	heldLogBytes int64
}

type measurement struct {
	ag.VolumeUse
	at time.Duration
}

// New returns a Meter.
func New(server *local.Server) *Meter {
	return &Meter{
		Server:    server,
		histories: map[v1alpha1.VolumeKind]*history{},
		last:      map[v1alpha1.VolumeKind]measurement{},
	}
}

// Loop measures the volumes until ctx ends. A file system that hangs blocks it, so do not wait for it to return.
func (m *Meter) Loop(ctx context.Context) {
	for {
		for _, kind := range m.Options.Mounted() {
			m.LogOnce("use of the "+string(kind)+" volume", m.measureVolume(kind))
		}

		if !m.Pause(ctx, measureInterval) {
			return
		}
	}
}

// measureVolume measures and records how full a volume is, and how much of it the spool takes.
func (m *Meter) measureVolume(kind v1alpha1.VolumeKind) error {
	dir := m.Options.VolumeDir(kind)

	spoolBytes := allocatedBytes(string(spool.OnVolume(dir)))
	var stat unix.Statfs_t
	if err := unix.Statfs(dir, &stat); err != nil {
		return fmt.Errorf("measure the file system of %s: %w", dir, err)
	}

	use := useOf(kind, stat)
	if use.SizeBytes() <= 0 {
		return fmt.Errorf("the file system of %s reports no size", dir)
	}

	m.recordMeasurement(use, spoolBytes)

	return nil
}

// useOf converts blocks to bytes. Blocks that are free but reserved for root are neither used nor available.
func useOf(kind v1alpha1.VolumeKind, stat unix.Statfs_t) ag.VolumeUse {
	bytes := func(blocks uint64) int64 { return int64(blocks) * stat.Frsize } //nolint:gosec // below 8 EiB

	return ag.VolumeUse{
		Kind:           string(kind),
		TotalBytes:     bytes(stat.Blocks),
		UsedBytes:      bytes(stat.Blocks) - bytes(stat.Bfree),
		AvailableBytes: bytes(stat.Bavail),
	}
}

// recordMeasurement stores the use of a volume together with its growth rate. The backups in the spool come and go, so
// their bytes do not count as growth.
func (m *Meter) recordMeasurement(use ag.VolumeUse, spoolBytes int64) {
	kind := v1alpha1.VolumeKind(use.Kind)
	now := m.Clock.Now().Mono

	if m.histories[kind] == nil {
		m.histories[kind] = &history{}
	}

	m.histories[kind].addSample(now, use.UsedBytes-spoolBytes)
	use.BytesPerSecond = m.histories[kind].growthRate(use.AvailableBytes)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.last[kind] = measurement{VolumeUse: use, at: now}
}

// allocatedBytes returns the space that the files below dir take. It skips those that vanish or cannot be read.
func allocatedBytes(dir string) int64 {
	const statBlockSize = 512

	var sum int64
	_ = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, _ error) error {
		if entry == nil {
			return nil
		}

		if info, err := entry.Info(); err == nil {
			if s, ok := info.Sys().(*syscall.Stat_t); ok {
				sum += s.Blocks * statBlockSize
			}
		}

		return nil
	})

	return sum
}

// Volumes returns the newest measurements, the data volume first. It touches no file system, so it never blocks.
func (m *Meter) Volumes() []ag.VolumeUse {
	m.mu.Lock()
	defer m.mu.Unlock()

	now := m.Clock.Now().Mono
	var all []ag.VolumeUse
	for _, kind := range m.Options.Mounted() {
		last, measured := m.last[kind]
		last.Ago = now - last.at
		if !measured || last.Ago >= maxMeasurementAge {
			continue
		}

		if kind == m.logVolume() {
			last.HeldLogBytes = m.heldLogBytes
		}

		all = append(all, last.VolumeUse)
	}

	return all
}

// logVolume returns the kind of the volume that has the transaction logs.
func (m *Meter) logVolume() v1alpha1.VolumeKind {
	if m.Options.Mounts(v1alpha1.VolumeLog) {
		return v1alpha1.VolumeLog
	}

	return v1alpha1.VolumeData
}
