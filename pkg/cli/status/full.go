package status

import (
	"fmt"

	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

// describeFullVolume names a full volume that a server needs for writes, or returns "". It prefers the measurements of
// the instance manager, and falls back to the data volume and the other volumes in the resource's status.
func describeFullVolume(
	report managerapi.Report,
	data *v1alpha1.VolumeStatus,
	others []v1alpha1.NamedVolumeStatus,
) string {
	for _, usage := range report.Volumes {
		if usage.Full() && usage.Kind != string(v1alpha1.VolumeBackup) {
			return fmt.Sprintf("%s volume %.0f%% full", usage.Kind, usage.Percent())
		}
	}

	if len(report.Volumes) > 0 {
		return ""
	}

	dataVolume := v1alpha1.NamedVolumeStatus{
		Name:         v1alpha1.VolumeData,
		VolumeStatus: ptr.Deref(data, v1alpha1.VolumeStatus{}),
	}
	for _, volume := range append([]v1alpha1.NamedVolumeStatus{dataVolume}, others...) {
		if ptr.Deref(volume.UsedPercent, 0) == 100 && volume.Name != v1alpha1.VolumeBackup {
			return string(volume.Name) + " volume 100% full"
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
	d.common().warnIfHealthy(WritesMayFail(d.FullVolume))
}

// warnOfFullVolume withdraws the verdict that writes work if a volume of the instance is full.
func (d *InstanceDocument) warnOfFullVolume(in InstanceInput) {
	if instance := in.Instance; d.Writable || d.Level == LevelOK {
		d.FullVolume = describeFullVolume(
			in.Reports[instance.ReplicaName()], instance.Status.Volume, instance.Status.Volumes,
		)
	}

	if d.FullVolume == "" {
		return
	}

	d.Writable = false
	d.common().warnIfHealthy(WritesMayFail(d.FullVolume))
}
