package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/cluster/csi"
)

const apart = "apart"

// TestDayTwoVolumes runs a group with volumes for logs, tempdb and backups under a writer.
func TestDayTwoVolumes(t *testing.T) {
	e := dayTwo(t)
	e.startStore(t)
	top := topology{
		group: apart,
		flags: append([]string{
			"--replicas", "3", "--log-storage", "1Gi", "--tempdb-storage", "1Gi", "--backup-storage", "1Gi",
		}, backupFlags()...),
		secondaries: 2,
	}
	e.ensureGroup(t, top)
	defer e.dropGroup(t, top)
	e.waitGroup(t, apart, "backed up", 2*time.Minute, backedUp)
	w := e.scene(t, top, false, false).client
	first := w.mark(t)

	t.Run("files are on their volumes on every replica", func(t *testing.T) {
		e.wantFiles(t, "orders", v1alpha1.VolumeData, v1alpha1.VolumeLog)
		e.wantFiles(t, "tempdb", v1alpha1.VolumeTempDB, v1alpha1.VolumeTempDB)

		if got := e.query(
			t,
			apart,
			"msdb",
			"SELECT physical_device_name FROM dbo.backupmediafamily WHERE physical_device_name LIKE N'%spool%'",
		); !allBelow(got, v1alpha1.VolumeBackup) {
			t.Errorf("backups went to %v", got)
		}

		if got := e.query(t, apart, "master",
			"SELECT CONVERT(nvarchar(260), SERVERPROPERTY('InstanceDefaultBackupPath')) AS folder"); !slices.Equal(got,
			[]string{v1alpha1.VolumeBackup.MountPath()}) {
			t.Errorf("BACKUP without a path goes to %v", got)
		}
	})
	t.Run("a failover and a restore", func(t *testing.T) {
		e.plugin(t, 3*time.Minute, "failover", apart, "-n", namespace, "--yes").must(t, 0)
		w.waitCount(t, 20, time.Minute)
		t.Logf("longest gap of a switchover: %.1f s", w.check(t).LongestGap)
		w.restoreBeside(t, "orders_then", first)

		got := e.query(t, apart, "master",
			"SELECT physical_name FROM sys.master_files WHERE type = 1 AND database_id = DB_ID(N'orders_then')")
		if len(got) != 1 || !strings.HasPrefix(got[0], v1alpha1.VolumeLog.MountPath()+"/") {
			t.Errorf("the restored log is at %v", got)
		}
	})
	t.Run("tempdb and backup volumes go, and backups that wait are not lost", func(t *testing.T) {
		e.removeVolumes(t, w)
	})
	t.Run("they come back", func(t *testing.T) {
		w.reset(t)
		e.patchVolumes(t, `{"tempdb":{"size":"1Gi"},"backup":{"size":"1Gi"}}`)
		e.waitMounted(t, true)
		e.wantFiles(t, "tempdb", v1alpha1.VolumeTempDB, v1alpha1.VolumeTempDB)
		t.Logf("longest gap: %.1f s", w.check(t).LongestGap)
		last := w.mark(t)
		eventually(t, "restorable without a hole", 5*time.Second, 2*time.Minute, func() bool {
			return slices.ContainsFunc(e.windows(t, apart, "orders"), func(x struct{ From, Until time.Time }) bool {
				return !x.From.After(first.at) && !x.Until.Before(last.at)
			})
		})
	})
}

// TestDayTwoVolumesOfAnInstance takes volumes away from an instance at bad moments.
func TestDayTwoVolumesOfAnInstance(t *testing.T) {
	e := dayTwo(t)
	const name = "lone"
	remove := func() {
		e.kubectl(t, "-n", namespace, "delete", "sqlserverinstance", name, "--cascade=foreground").must(t, 0)
	}
	tempdb := func() []string {
		return e.query(t, name, "master", "SELECT physical_name FROM sys.master_files WHERE database_id = 2")
	}
	defer e.dropWithVolumes(t, e.instanceWith(t, name, "--log-storage", "1Gi", "--tempdb-storage", "1Gi"))
	e.query(t, name, "master", "CREATE DATABASE orders")

	if got := tempdb(); !allBelow(got, v1alpha1.VolumeTempDB) {
		t.Errorf("tempdb of a new server: %v", got)
	}

	remove()
	e.kubectl(t, "-n", namespace, "delete", "pvc", v1alpha1.VolumeTempDB.ClaimName(name+"-0")).must(t, 0)
	e.instanceWith(t, name, "--wait=false")
	eventually(t, "refused without its log volume", 3*time.Second, 2*time.Minute, func() bool {
		return strings.Contains(e.plugin(t, time.Minute, "status", name, "-n", namespace).stdout,
			"apply it again with spec.storage.volumes.log")
	})

	remove()
	e.instanceWith(t, name, "--log-storage", "1Gi")

	if got := tempdb(); !allBelow(got, v1alpha1.VolumeData) {
		t.Errorf("tempdb after its volume was deleted: %v", got)
	}

	e.query(t, name, "orders", "CREATE TABLE dbo.t (n int)")
}

// TestDayTwoVolumesFullLog fills the real file system of a log volume, and enlarges it.
func TestDayTwoVolumesFullLog(t *testing.T) {
	e := dayTwo(t, needsVolumeDriver, needsServerFaults)
	const name = "full"

	class := &storagev1.StorageClass{
		ObjectMeta:           metav1.ObjectMeta{Name: "small-logs"},
		Provisioner:          csi.DriverName,
		AllowVolumeExpansion: new(true),
		VolumeBindingMode:    new(storagev1.VolumeBindingWaitForFirstConsumer),
		Parameters:           map[string]string{csi.ParameterEnforced: "true"},
	}
	if err := client.IgnoreAlreadyExists(e.client.Create(t.Context(), class)); err != nil {
		t.Fatal(err)
	}

	defer e.dropWithVolumes(t,
		e.instanceWith(t, name, "--memory", "4Gi", "--log-storage", "1Gi", "--log-storage-class", class.Name))
	e.query(t, name, "master", "CREATE DATABASE orders")
	e.query(t, name, "orders", "CREATE TABLE dbo.t (n int)")
	insert := func() result {
		return e.plugin(t, time.Minute, "sql", name, "-n", namespace, "-d", "orders", "-Q", "INSERT dbo.t VALUES (1)")
	}
	e.query(t, name, "master", fmt.Sprintf(
		"EXEC mssqlsim.fault @kind = 'fill', @folder = 'log', @step = '%d', @every = '200ms', @upto = '%d'",
		32<<20, 1100<<20,
	))
	eventually(t, "full", 2*time.Second, time.Minute, func() bool { return strings.Contains(insert().stderr, "9002") })
	e.plugin(t, 4*time.Minute, "resize", name, "-n", namespace, "--log-storage", "2Gi", "--yes").must(t, 0)
	eventually(t, "writable again", time.Second, time.Minute, func() bool { return insert().code == 0 })
}

// instanceWith creates an instance with a data volume of 1Gi and further flags.
func (e *env) instanceWith(t *testing.T, name string, flags ...string) *v1alpha1.SQLServerInstance {
	t.Helper()
	e.plugin(t, 4*time.Minute,
		append([]string{
			"create", "instance", name, "-n", namespace, "--accept-eula", "--image", e.image,
			"--image-pull-policy", "IfNotPresent", "--storage", "1Gi", "--cpu", "10m", "--timeout", "3m",
		},
			flags...)...).must(t, 0)

	return &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
}

func allBelow(paths []string, kind v1alpha1.VolumeKind) bool {
	return len(paths) > 0 &&
		!slices.ContainsFunc(paths, func(p string) bool { return !strings.HasPrefix(p, kind.MountPath()+"/") })
}

// wantFiles checks on every replica on which volumes a database has its data files and its log files.
func (e *env) wantFiles(t *testing.T, database string, data, logs v1alpha1.VolumeKind) {
	t.Helper()

	for _, replica := range e.group(t, apart).ReplicaNames() {
		got := e.query(t, apart, "master",
			fmt.Sprintf("SELECT physical_name FROM sys.master_files WHERE database_id = DB_ID(N'%s') ORDER BY type",
				database), "--replica", replica)
		// A real server can have several data files for tempdb.
		if last := len(got) - 1; last < 1 || !allBelow(got[:last], data) || !allBelow(got[last:], logs) {
			t.Errorf("%s has %s in %v", replica, database, got)
		}
	}
}

func (e *env) patchVolumes(t *testing.T, volumes string) {
	t.Helper()
	e.kubectl(t, "-n", namespace, "patch", "sqlag", apart, "--type=merge", "-p",
		`{"spec":{"storage":{"volumes":`+volumes+`}}}`).must(t, 0)
}

// mounts reports whether a replica has a pod, and whether that uses its PVC of a kind.
func (e *env) mounts(t *testing.T, replica string, kind v1alpha1.VolumeKind) (exists, mounts bool) {
	var pod corev1.Pod
	err := e.client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: replica}, &pod)

	return err == nil, slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == kind.ClaimName(replica)
	})
}

// waitMounted waits until the group is healthy, and all pods mount both the tempdb and the backup volume, or neither.
func (e *env) waitMounted(t *testing.T, want bool) *v1alpha1.SQLServerAvailabilityGroup {
	t.Helper()

	return e.waitGroup(t, apart, "rolled out", 4*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		for _, replica := range g.ReplicaNames() {
			for _, kind := range []v1alpha1.VolumeKind{v1alpha1.VolumeTempDB, v1alpha1.VolumeBackup} {
				if exists, mounts := e.mounts(t, replica, kind); !exists || mounts != want {
					return false
				}
			}
		}

		return healthy(g) && meta.IsStatusConditionFalse(g.Status.Conditions, v1alpha1.ConditionRollingChange)
	})
}

// removeVolumes removes two volumes while a log backup waits on one of them for a store that refuses it.
func (e *env) removeVolumes(t *testing.T, w *writer) {
	w.reset(t)
	primary := e.group(t, apart).Status.PrimaryReplica
	e.setStoreKey(t, func(key string) string { return key + "-wrong" })
	defer e.setStoreKey(t, func(key string) string { return key })
	eventually(t, "holding a backup back", 5*time.Second, 3*time.Minute, func() bool {
		screen := e.plugin(t, time.Minute, "status", apart, "-n", namespace).stdout
		return strings.Contains(screen, "Secret "+storeSecret) && strings.Contains(screen, "not in the store yet")
	})
	e.patchVolumes(t, `{"tempdb":null,"backup":null}`)
	released := func(kind v1alpha1.VolumeKind) bool {
		var claim corev1.PersistentVolumeClaim
		err := e.client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: kind.ClaimName(primary)}, &claim)

		return err == nil && claim.Annotations[v1alpha1.AnnotationReleased] == "true"
	}
	eventually(t, "done with the tempdb volume", time.Second, time.Minute, func() bool {
		return released(v1alpha1.VolumeTempDB)
	})
	e.waitGroup(t, apart, "rolling", time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return slices.ContainsFunc(g.ReplicaNames(), func(replica string) bool {
			exists, mounts := e.mounts(t, replica, v1alpha1.VolumeBackup)
			return exists && !mounts
		})
	})

	if released(v1alpha1.VolumeBackup) {
		t.Error("the primary's backup volume is released while a backup waits on it")
	}

	e.setStoreKey(t, func(key string) string { return key })
	g := e.waitMounted(t, false)
	e.wantFiles(t, "tempdb", v1alpha1.VolumeData, v1alpha1.VolumeData)

	if c := meta.FindStatusCondition(g.Status.Conditions,
		v1alpha1.ConditionStorageResizing); !strings.Contains(c.Message, v1alpha1.VolumeBackup.ClaimName(primary)) {
		t.Errorf("the retained PVCs are not named: %s", c.Message)
	}

	t.Logf("longest gap: %.1f s", w.check(t).LongestGap)
}
