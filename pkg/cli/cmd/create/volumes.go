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
	g := &o.group

	size, err := volumeflags.ParseSize("storage", g.Storage)
	if err != nil {
		return err
	}

	wishes, err := o.volumes.Parse()
	if err != nil {
		return err
	}

	if len(wishes) == 0 || wishes[0].Kind != v1alpha1.VolumeData {
		wishes = slices.Insert(wishes, 0, volumeflags.Wish{Kind: v1alpha1.VolumeData})
	}

	wishes[0].Size = size
	g.Volumes = nil
	for _, w := range wishes {
		switch {
		case w.Size == nil:
			return exit.Errorf(exit.Usage, "add --"+w.Kind.SizeFlag()+" SIZE", "the %s volume needs a size", w.Kind)
		case w.Size.Cmp(resource.MustParse("1Gi")) < 0:
			return exit.Errorf(exit.Usage, "use at least --"+w.Kind.SizeFlag()+" 1Gi",
				"the %s volume cannot be as small as %s", w.Kind, w.Size)
		case w.Kind == v1alpha1.VolumeData:
			g.Storage = w.Size.String()
			g.MaxStorage = w.MaxSize
		default:
			g.Volumes = append(g.Volumes, w)
		}

		if err := volumeflags.CheckLimit(exit.Usage, v1alpha1.Volume{
			Kind:    w.Kind,
			Size:    *w.Size,
			MaxSize: w.MaxSize,
		}); err != nil {
			return err
		}
	}

	return nil
}

// checkRoom refuses a restore whose files do not fit on the volumes.
func (o *options) checkRoom(plan serverplan.Plan) error {
	_, need := plan.Bytes()
	for _, w := range o.group.Volumes {
		if w.Kind == v1alpha1.VolumeLog {
			need -= plan.LogBytes()
			if err := checkVolumeSize("transaction logs", plan.LogBytes(), w.Kind, w.Size.String()); err != nil {
				return err
			}
		}
	}

	return checkVolumeSize("databases", need, v1alpha1.VolumeData, o.group.Storage)
}

func checkVolumeSize(what string, need int64, kind v1alpha1.VolumeKind, size string) error {
	if fitsOnVolume(need, size) {
		return nil
	}

	return exit.Errorf(exit.Refused, fmt.Sprintf("use at least --%s %dGi", kind.SizeFlag(), need*3/2>>30+1),
		"the %s need %s, and --%s is %s", what, humanize.Size(need), kind.SizeFlag(), size)
}
