package resize

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/volumeflags"
)

// volumeOf returns the volume of a kind in a spec, and whether there is one.
func volumeOf(spec *v1alpha1.StorageSpec, kind v1alpha1.VolumeKind) (v1alpha1.Volume, bool) {
	for _, v := range spec.AllVolumes() {
		if v.Kind == kind {
			return v, true
		}
	}

	return v1alpha1.Volume{}, false
}

// applyVolume writes a wish into a spec that has that volume.
func applyVolume(spec *v1alpha1.StorageSpec, w volumeflags.Wish) {
	size, other := &spec.DataVolumeSize, spec.Volumes.Of(w.Kind)
	switch {
	case other != nil:
		size = &other.Size
		if w.MaxSize != nil {
			other.MaxSize = w.MaxSize
		}
	case w.Kind != v1alpha1.VolumeData:
		return
	case w.MaxSize != nil:
		spec.Growth = &v1alpha1.GrowthSpec{MaxSize: w.MaxSize}
	}

	if w.Size != nil {
		*size = *w.Size
	}
}

// storagePatch is the part of the merge patch below spec.storage.
func (o *Options) storagePatch() map[string]any {
	storage := map[string]any{}
	others := map[string]any{}
	for _, w := range o.volumes {
		fields := map[string]any{}
		if w.MaxSize != nil {
			fields["maxSize"] = w.MaxSize.String()
		}

		if w.Kind != v1alpha1.VolumeData {
			if w.Size != nil {
				fields["size"] = w.Size.String()
			}

			others[string(w.Kind)], storage["volumes"] = fields, others

			continue
		}

		if w.Size != nil {
			storage["dataVolumeSize"] = w.Size.String()
		}

		if len(fields) > 0 {
			storage["growth"] = fields
		}
	}

	return storage
}

// compareVolume reports whether a wish asks for something else than the volume has in the spec.
func compareVolume(w volumeflags.Wish, v v1alpha1.Volume) (size, limit bool) {
	return w.Size != nil && v.Size.Cmp(*w.Size) != 0, w.MaxSize != nil &&
		(v.MaxSize == nil || v.MaxSize.Cmp(*w.MaxSize) != 0)
}

func (o *Options) storageDiffers(spec *v1alpha1.ServerSpec) bool {
	return slices.ContainsFunc(o.volumes, func(w volumeflags.Wish) bool {
		v, _ := volumeOf(&spec.Storage, w.Kind)
		size, limit := compareVolume(w, v)

		return size || limit
	})
}

// refuseMissingVolume refuses a flag for a volume that the resource does not have.
func (o *Options) refuseMissingVolume(spec *v1alpha1.ServerSpec) error {
	for _, w := range o.volumes {
		if _, has := volumeOf(&spec.Storage, w.Kind); has {
			continue
		}

		hint := "those files are on the data volume: use --storage"
		if w.Kind != v1alpha1.VolumeLog {
			hint += fmt.Sprintf(", or add spec.storage.volumes.%s, which restarts the servers", w.Kind)
		}

		return exit.Errorf(exit.Refused, hint, "%s has no %s volume", o.Name, w.Kind)
	}

	return nil
}

// planStorage adds the changes of the volumes to the plan, or refuses them. suffix follows the name of a volume.
func (o *Options) planStorage(ctx context.Context, p *change.Plan, spec *v1alpha1.ServerSpec, suffix string) error {
	want := spec.Storage.DeepCopy()

	more := change.Demand{}
	grows := false
	for _, w := range o.volumes {
		was, _ := volumeOf(&spec.Storage, w.Kind)
		applyVolume(want, w)

		now, _ := volumeOf(want, w.Kind)
		if err := volumeflags.CheckLimit(exit.Refused, now); err != nil {
			return err
		}

		size, limit := compareVolume(w, was)
		if !size && !limit {
			continue
		}

		claims, err := o.readClaims(ctx, was)
		if err != nil {
			return err
		}

		whose := fmt.Sprintf("the %s volume%s", w.Kind, suffix)
		if size {
			if err := o.planSize(p, whose, claims, now.Size); err != nil {
				return err
			}
		}

		if limit {
			addGrowth(p, whose, claims, now)
		}

		if !limit && !slices.ContainsFunc(claims, func(c claim) bool { return c.requested.Cmp(now.Size) < 0 }) {
			continue
		}

		if err := o.checkStorageClasses(ctx, p, claims); err != nil {
			return err
		}

		grows = addDemand(more, claims, now.Size) || grows
	}

	if !grows {
		return nil
	}

	p.Add("effect",
		"no downtime if the CSI driver expands volumes online; otherwise pods are restarted one at a time; "+
			"if the driver rejects the request, its error is shown")

	return o.checkQuota(ctx, p, more)
}

// addGrowth says what a new limit of automatic growth does.
func addGrowth(p *change.Plan, whose string, claims []claim, v v1alpha1.Volume) {
	if has := smallestSize(claims); has.Cmp(*v.MaxSize) >= 0 {
		p.Add("growth", "%s already has %s, so it does not grow automatically with a limit of %s",
			whose, &has, v.MaxSize)

		return
	}

	p.Add("growth", "%s is expanded automatically up to %s", whose, v.MaxSize)
}

func smallestSize(claims []claim) resource.Quantity {
	return slices.MinFunc(claims, func(a, b claim) int { return a.minSize.Cmp(b.minSize) }).minSize
}

// planSize compares a new size with the smallest of the volumes.
func (o *Options) planSize(p *change.Plan, whose string, claims []claim, size resource.Quantity) error {
	has := smallestSize(claims)
	switch size.Cmp(has) {
	case -1:
		hint := "for smaller volumes, create a new group"
		if o.Instance != nil {
			hint = "for smaller volumes, create a new instance"
		}

		return exit.Errorf(exit.Refused, hint,
			"cannot shrink the volumes from %s to %s: Kubernetes cannot make a volume smaller", &has, &size)
	case 0:
		p.Add("storage", "%s already has %s; only the spec changes", whose, &has)
	default:
		p.Add("storage", "%s grows from %s to %s; it cannot shrink later", whose, &has, &size)
	}

	return nil
}

func (o *Options) checkStorageClasses(ctx context.Context, p *change.Plan, claims []claim) error {
	seen := map[string]bool{}
	for _, c := range claims {
		if seen[c.className()] {
			continue
		}

		seen[c.className()] = true

		expansion, checked, err := o.checkExpandable(ctx, c.class)
		if err != nil {
			return err
		}

		if !slices.ContainsFunc(p.Lines, func(l change.Line) bool { return l.Text == expansion }) {
			p.DetailIf(checked, "checks", "%s", expansion)
		}
	}

	return nil
}
