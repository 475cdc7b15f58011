package status

import (
	"fmt"

	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

// describeFullVolume names a full volume that a server needs for writes, or returns "". If its instance manager has reported no
// measurement, the status of the volumes is used.
func describeFullVolume(r managerapi.Report, data *v1alpha1.VolumeStatus, others []v1alpha1.NamedVolumeStatus) string {
	for _, u := range r.Volumes {
		if u.Full() && u.Kind != string(v1alpha1.VolumeBackup) {
			return fmt.Sprintf("%s volume %.0f%% full", u.Kind, u.Percent())
		}
	}

	if len(r.Volumes) > 0 {
		return ""
	}

	for _, v := range append([]v1alpha1.NamedVolumeStatus{{
		Name:         v1alpha1.VolumeData,
		VolumeStatus: ptr.Deref(data, v1alpha1.VolumeStatus{}),
	}}, others...) {
		if ptr.Deref(v.UsedPercent, 0) == 100 && v.Name != v1alpha1.VolumeBackup {
			return string(v.Name) + " volume 100% full"
		}
	}

	return ""
}

// WritesMayFail is the verdict on the writes of a server with a full volume. They succeed only while the
// files have room inside.
func WritesMayFail(fullVolume string) string { return "writes may fail: " + fullVolume }

// warnOfFullVolume withdraws the verdict that writes work if a volume of the primary is full. The condition Available
// does not cover that.
func (d *Document) warnOfFullVolume(in Input) {
	for _, s := range in.Group.Status.ReplicaStatuses {
		if d.Writable && s.Name == d.Primary {
			d.FullVolume = describeFullVolume(in.Reports[s.Name], s.Volume, s.Volumes)
		}
	}

	if d.FullVolume == "" {
		return
	}

	d.Writable = false
	d.WritesKnown = false
	if d.Level == LevelOK {
		d.Reason = WritesMayFail(d.FullVolume)
		d.Level = LevelWarn
		d.ExitCode = 8
	}
}

// warnOfFullVolume does the same for an instance.
func (d *InstanceDocument) warnOfFullVolume(in InstanceInput) {
	if i := in.Instance; d.Writable || d.Level == LevelOK {
		d.FullVolume = describeFullVolume(in.Reports[i.ReplicaName()], i.Status.Volume, i.Status.Volumes)
	}

	if d.FullVolume == "" {
		return
	}

	d.Writable = false
	if d.Level == LevelOK {
		d.Reason = WritesMayFail(d.FullVolume)
		d.Level = LevelWarn
		d.ExitCode = 8
	}
}
