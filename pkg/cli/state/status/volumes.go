package status

import (
	"maps"
	"math"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// Volume is the use of one volume, as its instance manager has measured it.
type Volume struct {
	Replica string `json:"replica"`
	// Name is data, log, tempdb or backup.
	Name           string `json:"name"`
	SizeBytes      int64  `json:"sizeBytes"`
	AvailableBytes int64  `json:"availableBytes"`
	UsedPercent    int    `json:"usedPercent"`
	// FullInSeconds is the time left at the current rate. It is null if no steady growth was seen.
	FullInSeconds *float64 `json:"fullInSeconds"`
	// MaxSize is the limit of automatic growth, or "" if the volume does not grow automatically.
	MaxSize string `json:"maxSize"`
}

// measuredVolumes lists the use of each volume in the spec, as the instance managers have measured it. The result is
// sorted by the kind of volume, and then by replica.
func measuredVolumes(spec *v1alpha1.StorageSpec, reports map[string]managerapi.Report) []Volume {
	volumes := []Volume{}
	for _, declared := range spec.AllVolumes() {
		for _, replica := range slices.Sorted(maps.Keys(reports)) {
			for _, usage := range reports[replica].Volumes {
				if usage.Kind != string(declared.Kind) {
					continue
				}

				volume := Volume{
					Replica:        replica,
					Name:           usage.Kind,
					SizeBytes:      usage.SizeBytes(),
					AvailableBytes: usage.AvailableBytes,
					UsedPercent:    int(math.Round(usage.Percent())),
				}
				if left, known := usage.FullIn(); known {
					volume.FullInSeconds = inSeconds(left)
				}

				if declared.MaxSize != nil {
					volume.MaxSize = declared.MaxSize.String()
				}

				volumes = append(volumes, volume)
			}
		}
	}

	return volumes
}

// volumesWithoutVolatile returns a copy without the values that change with every measurement. The use of a volume
// counts only in units of 5 percent.
func volumesWithoutVolatile(volumes []Volume) []Volume {
	const percentPerUnit = 5

	var stable []Volume
	for _, v := range volumes {
		stable = append(stable, Volume{Replica: v.Replica, Name: v.Name, UsedPercent: v.UsedPercent / percentPerUnit})
	}

	return stable
}

// findFullVolume returns a full volume that the primary needs for writes, and its use in percent. The instance
// manager's measurements count if there are any, because they are newer than the status.
func findFullVolume(view server.View, primary string, report managerapi.Report) (v1alpha1.VolumeKind, float64) {
	for _, usage := range report.Volumes {
		if usage.Full() && usage.Kind != string(v1alpha1.VolumeBackup) {
			return v1alpha1.VolumeKind(usage.Kind), usage.Percent()
		}
	}

	if len(report.Volumes) > 0 {
		return "", 0
	}

	return server.FullVolumeForWrites(view.VolumesOf(primary)), 100
}
