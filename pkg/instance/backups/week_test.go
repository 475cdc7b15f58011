//go:build linux

package backups

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/disks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// expand gives all volumes the size that the operator wants, and returns the least free space before that.
func (w *world) expand(limit string) (free int64) {
	spec := v1alpha1.Volume{Kind: v1alpha1.VolumeData, MaxSize: new(resource.MustParse(limit))}

	var volumes []disks.Volume
	free = spec.MaxSize.Value()
	for _, n := range w.nodes {
		used, size := n.files.Space()
		claim, q := &corev1.PersistentVolumeClaim{}, corev1.ResourceList{
			corev1.ResourceStorage: *resource.NewQuantity(size, resource.BinarySI),
		}
		claim.Spec.Resources.Requests = q
		claim.Status.Capacity = q
		free = min(free, size-used)
		volumes = append(volumes, disks.Volume{
			Spec:                spec,
			Claim:               claim,
			BytesNeededByBackup: n.summary().NeededSizes["data"],
			Use:                 &ag.VolumeUse{TotalBytes: size, UsedBytes: used, AvailableBytes: size - used},
		})
	}

	size := disks.WantedSize(spec, volumes)
	for _, n := range w.nodes {
		n.files.SetCapacity(size.Value())
	}

	return free
}

// A database of 2 TiB writes 20 MiB of log a second. Its volumes are three quarters full, and may grow by a third.
func TestWorkload_AWeekOfOneLargeDatabase(t *testing.T) {
	long.Only(t, "it simulates a week")
	const week = 7 * 24 * time.Hour
	inWorld(t, sized(2, 0.4), func(w *world) {
		w.policy.LogIntervalSeconds = 300
		w.createLarge(2048, 2730).load(20, 1, 2*week, 0)
		w.begin()
		var moments []time.Time

		leastFree := int64(2730 * gb)
		during := func(step string) {
			if r := w.primary().summary().Running; r == nil || r.Step != step {
				w.t.Fatalf("no %s: %+v", step, w.primary().summary())
			}
		}
		for end := time.Now().Add(week); time.Now().Before(end); time.Sleep(
			time.Until(time.Now().Truncate(time.Minute).Add(time.Minute)),
		) {
			leastFree = min(leastFree, w.expand("3640Gi"))
			switch now := time.Now().UTC(); now.Format("Mon 15:04") {
			case "Sun 02:30":
				during("full backup")
				w.failOver(w.nodes[1], 1, false)
				w.primary().load(20, 1, week, 0)
			case "Mon 22:00", "Wed 22:00", "Fri 01:10": // the last index rebuild runs beside a differential
				w.primary().load(100, 100, time.Hour, 1)
			case "Tue 01:55":
				during("upload of the differential backup")
				w.store.SetFaults(storetest.Faults{Down: true})
			case "Tue 02:55":
				w.store.SetFaults(storetest.Faults{})
			case "Sat 12:00", "Sun 02:29", "Sun 02:31", "Tue 02:30", "Wed 22:30", "Fri 02:00", "Fri 23:59":
				moments = append(moments, w.write("orders"))
			}
		}

		w.until("the last log backup", 10*time.Minute, func() bool {
			return w.primary().summary().Until.After(moments[len(moments)-1])
		})
		w.noProblem()
		w.wantData("orders", "FDFDDDDD")
		w.wantNoHole("orders")
		w.restorable("orders", moments...)

		for _, n := range w.nodes {
			used, size := n.files.Space()
			w.t.Logf("%s: %d data backups begun, %d of %d GiB used at the end, at least %d GiB free",
				n.name, n.sent("BACKUP DATABASE [orders]"), used/gb, size/gb, leastFree/gb)

			if n.files.Refused() > 0 || leastFree < gb {
				w.t.Errorf("%d writes had no space", n.files.Refused())
			}
		}

		if got := w.nodes[0].metric("mssql_backup_failures_total", rules.ReasonCanceled, "full"); got != 1 {
			w.t.Errorf("%v cancellations", got)
		}
	})
}

// wantNoHole checks that every moment since the first full backup can be restored, and prints the data backups.
func (w *world) wantNoHole(database string) {
	w.t.Helper()

	sets := w.sets(database)
	var first time.Time
	for _, s := range sets {
		if s.Kind != chain.Log {
			w.t.Logf(
				"%s %s: %d GiB in %s",
				s.Start.UTC().Format("Mon 15:04"),
				s.Kind,
				s.Bytes()/gb,
				s.Finish.Sub(s.Start).Round(time.Minute),
			)
		}

		if s.Kind == chain.Full && first.IsZero() {
			first = s.Finish
		}
	}

	a, err := archive.Open(w.t.Context(), w.store, archiveID)
	if err != nil {
		w.t.Fatal(err)
	}

	timeline, problems, err := a.TimelineOf(w.t.Context(), database)
	if err != nil || len(problems) > 0 {
		w.t.Fatal(problems, err)
	}

	windows := timeline.Databases[0].Windows
	if w.t.Logf("%d backups, restorable: %v", len(sets), windows); len(windows) != 1 ||
		windows[0].From.After(first.Add(time.Second)) {
		w.t.Error("there is a hole")
	}
}
