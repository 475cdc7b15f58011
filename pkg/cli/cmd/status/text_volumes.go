package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// printVolumes prints a row for each kind of volume that was measured, and names the replicas that have reported none.
func (t *textPrinter) printVolumes(all []status.Volume, replicas []status.ReplicaRow) {
	var rows, unknown []string
	for _, kind := range v1alpha1.VolumeKinds() {
		if same := slices.DeleteFunc(slices.Clone(all), func(v status.Volume) bool {
			return v.Name != string(kind)
		}); len(same) > 0 {
			rows = append(rows, volumeRow(same, len(replicas) > 1))
		}
	}

	for _, r := range replicas {
		if !slices.ContainsFunc(all, func(v status.Volume) bool { return v.Replica == r.Name }) {
			unknown = append(unknown, r.Name)
		}
	}

	if len(rows) > 0 && len(unknown) > 0 {
		rows = append(rows, "not measured on "+strings.Join(unknown, ", "))
	}

	label := "Volumes"
	for _, row := range rows {
		t.printHanging(fmt.Sprintf("  %-18s  ", label), 22, row)
		label = ""
	}
}

// volumeRow describes the fullest of the volumes of one kind, and the earliest forecast.
func volumeRow(same []status.Volume, several bool) string {
	fullest := slices.MaxFunc(same, status.ByUse)
	row := fmt.Sprintf("%s %d%% of %s", fullest.Name, fullest.UsedPercent, humanize.Size(fullest.SizeBytes))
	if several {
		row += " on " + fullest.Replica
	}

	if filling := slices.DeleteFunc(same, func(v status.Volume) bool {
		return v.FullInSeconds == nil
	}); len(filling) > 0 && fullest.UsedPercent < 100 {
		first := slices.MinFunc(filling, func(a, b status.Volume) int {
			return cmp.Compare(*a.FullInSeconds, *b.FullInSeconds)
		})
		row += " · full in ~" + humanize.Seconds(max(int64(*first.FullInSeconds), 1))
		if first.Replica != fullest.Replica {
			row += " on " + first.Replica
		}
	}

	if fullest.MaxSize != "" {
		row += " · grows up to " + fullest.MaxSize
	}

	return row
}
