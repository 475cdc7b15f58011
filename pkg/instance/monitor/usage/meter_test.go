//go:build linux

package usage

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sys/unix"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

type clock struct{ now time.Duration }

func (c *clock) Now() lease.Instant { return lease.Instant{Mono: c.now} }

func newMeter(t *testing.T, more ...v1alpha1.VolumeKind) (*Meter, *clock) {
	t.Helper()
	c, o := &clock{}, config.Options{DataDir: t.TempDir(), VolumesDir: t.TempDir(), Volumes: more}

	return New(&local.Server{Options: o, Clock: c}), c
}

func TestUse_IsFullWhenOnlyReservedBlocksAreLeft(t *testing.T) {
	t.Parallel()

	use := useOf(v1alpha1.VolumeData, unix.Statfs_t{Frsize: 4096, Blocks: 1000, Bfree: 50})
	if use.Percent() != 100 || use.TotalBytes != 1000*4096 || use.SizeBytes() != 950*4096 {
		t.Errorf("%+v", use)
	}
}

func TestMeter_ReportsOnlyCurrentMeasurements(t *testing.T) {
	t.Parallel()

	m, c := newMeter(t, v1alpha1.VolumeLog, v1alpha1.VolumeBackup)
	if err := os.Mkdir(m.Options.VolumeDir(v1alpha1.VolumeLog), 0o750); err != nil {
		t.Fatal(err)
	}

	for _, kind := range m.Options.Mounted() {
		if err := m.measureVolume(kind); (err != nil) != (kind == v1alpha1.VolumeBackup) {
			t.Errorf("%s: %v", kind, err)
		}
	}

	m.heldLogBytes = gib
	c.now += time.Second

	volumes := m.Volumes()
	if len(volumes) != 2 {
		t.Fatalf("volumes %+v, want two", volumes)
	}

	if volumes[0].Kind != "data" {
		t.Errorf("the first volume is %q, want data", volumes[0].Kind)
	}

	if volumes[0].Ago != time.Second {
		t.Errorf("the measurement is %s old, want 1s", volumes[0].Ago)
	}

	if volumes[0].HeldLogBytes != 0 {
		t.Errorf("the data volume holds %d bytes of log, want none", volumes[0].HeldLogBytes)
	}

	if volumes[1].HeldLogBytes != gib {
		t.Errorf("the log volume holds %d bytes of log, want 1 GiB", volumes[1].HeldLogBytes)
	}

	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(m.Collector())

	if got, err := registry.Gather(); err != nil || len(got) != 2 || len(got[0].GetMetric()) != 2 {
		t.Errorf("%v, %v", got, err)
	}

	c.now += maxMeasurementAge

	if v := m.Volumes(); v != nil {
		t.Errorf("old measurements are reported: %+v", v)
	}
}

func TestMeter_TheSpoolIsUsedSpaceButNoGrowth(t *testing.T) {
	t.Parallel()

	m, c := newMeter(t)
	for ; c.now < 20*time.Minute; c.now += measureInterval {
		spooled := steady(60 * gib)(c.now % (5 * time.Minute))
		used := 50*gib + spooled
		m.recordMeasurement(ag.VolumeUse{Kind: "data", UsedBytes: used, AvailableBytes: 60*gib - used}, spooled)

		if v := m.Volumes()[0]; v.BytesPerSecond != 0 || v.UsedBytes != used {
			t.Fatalf("after %s: %+v", c.now, v)
		}
	}

	dir := filepath.Join(m.Options.DataDir, "spool")
	if got := allocatedBytes(dir); got != 0 {
		t.Errorf("a spool that does not exist takes %d bytes", got)
	}

	if err := os.MkdirAll(filepath.Join(dir, "out"), 0o750); err != nil {
		t.Fatal(err)
	}

	if err := os.WriteFile(filepath.Join(dir, "out", "full.bak"), make([]byte, mib), 0o600); err != nil {
		t.Fatal(err)
	}

	if got := allocatedBytes(dir); got < mib || got > 2*mib {
		t.Errorf("a file of 1 MiB takes %d bytes", got)
	}
}
