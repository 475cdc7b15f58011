package create

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/volumeflags"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// parseVolumes reads the flags for the volumes and for their growth.
func (o *options) parseVolumes() error {
	group := &o.group

	size, err := volumeflags.ParseSize("storage", group.Storage)
	if err != nil {
		return err
	}

	volumes, err := o.volumes.Parse()
	if err != nil {
		return err
	}

	// The data volume always exists, and comes first.
	if len(volumes) == 0 || volumes[0].Kind != v1alpha1.VolumeData {
		volumes = slices.Insert(volumes, 0, volumeflags.VolumeRequest{Kind: v1alpha1.VolumeData})
	}

	volumes[0].Size = size
	group.Volumes = nil
	for _, volume := range volumes {
		switch {
		case volume.Size == nil:
			return exit.Errorf(exit.Usage, "add --"+volume.Kind.SizeFlag()+" SIZE", "the %s volume needs a size",
				volume.Kind)
		case volume.Size.Cmp(resource.MustParse("1Gi")) < 0:
			return exit.Errorf(exit.Usage, "use at least --"+volume.Kind.SizeFlag()+" 1Gi",
				"the %s volume cannot be as small as %s", volume.Kind, volume.Size)
		case volume.Kind == v1alpha1.VolumeData:
			group.Storage = volume.Size.String()
			group.MaxStorage = volume.MaxSize
		default:
			group.Volumes = append(group.Volumes, volume)
		}

		if err := volumeflags.CheckLimit(exit.Usage, v1alpha1.Volume{
			Kind:    volume.Kind,
			Size:    *volume.Size,
			MaxSize: volume.MaxSize,
		}); err != nil {
			return err
		}
	}

	return nil
}

// checkRoom refuses a restore whose files do not fit on the volumes.
func (o *options) checkRoom(plan serverplan.Plan) error {
	_, need := plan.Bytes()
	for _, volume := range o.group.Volumes {
		if volume.Kind == v1alpha1.VolumeLog {
			need -= plan.LogBytes()
			if err := checkVolumeSize(
				"transaction logs", plan.LogBytes(), volume.Kind, volume.Size.String(),
			); err != nil {
				return err
			}
		}
	}

	return checkVolumeSize("databases", need, v1alpha1.VolumeData, o.group.Storage)
}

// checkVolumeSize returns an error with a suggested size unless need bytes fit on a volume. what names
// the files in the message.
func checkVolumeSize(what string, need int64, kind v1alpha1.VolumeKind, size string) error {
	if fitsOnVolume(need, size) {
		return nil
	}

	// Suggest half as much again as is needed, rounded up to whole GiB.
	suggestedGiB := need*3/2>>30 + 1

	return exit.Errorf(exit.Refused, fmt.Sprintf("use at least --%s %dGi", kind.SizeFlag(), suggestedGiB),
		"the %s need %s, and --%s is %s", what, humanize.Size(need), kind.SizeFlag(), size)
}
