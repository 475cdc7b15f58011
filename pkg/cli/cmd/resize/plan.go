package resize

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// checkAndPlan returns the plan for resizing a group, or an error if its volumes cannot be changed as requested.
func (o *Options) checkAndPlan(
	ctx context.Context,
	desired *v1alpha1.SQLServerAvailabilityGroup,
	replacesPods, changesStorage bool,
) (*change.Plan, error) {
	group := o.Group
	plan := &change.Plan{
		Title:            fmt.Sprintf("Resize %s/%s: %s", group.Namespace, group.Name, o.describeRequest()),
		Level:            change.Outage,
		ConfirmationText: group.Name,
	}
	if changesStorage {
		if err := o.planStorage(ctx, plan, &group.Spec.ServerSpec, " of every replica"); err != nil {
			return nil, err
		}
	}

	if replacesPods {
		o.planResources(ctx, plan, &desired.Spec.ServerSpec)
		o.AddRollout(ctx, plan)
	}

	if err := o.AddRestartWindow(plan, replacesPods); err != nil {
		return nil, err
	}

	plan.Detail("after", "the operator continues without this command")

	return plan, o.PlanServerSpec(plan, o.applyToSpec)
}

// checkExpandable returns an error if the StorageClass of a PVC does not allow expansion, and otherwise a line for the
// plan. If className is nil, it checks the cluster's default class. checked is false if the class cannot be read, so
// that the check is left to the operator.
func (o *Options) checkExpandable(ctx context.Context, className *string) (text string, checked bool, err error) {
	var classes []storagev1.StorageClass

	if className != nil && *className == "" {
		return "", false, exit.Errorf(exit.Refused, "",
			"cannot resize: the PVCs have no StorageClass that can expand them")
	}

	if className != nil {
		var class storagev1.StorageClass

		err := o.Client.Get(ctx, client.ObjectKey{Name: *className}, &class)
		switch {
		case apierrors.IsNotFound(err):
			return "", false, exit.Errorf(exit.Refused, o.Factory.Program().Kubectl("get storageclass"),
				"cannot resize: StorageClass %s no longer exists", *className)
		case apierrors.IsForbidden(err):
			return "the operator checks whether the StorageClass allows expansion: you are not allowed to read it",
				false, nil
		case err != nil:
			return "", false, fmt.Errorf("read StorageClass %s: %w", *className, err)
		}

		classes = append(classes, class)
	} else {
		// The claims have the class that was the default when they were created; the operator knows which.
		var list storagev1.StorageClassList
		if err := o.Client.List(ctx, &list); err != nil {
			return "the operator checks whether the StorageClass allows expansion: you are not allowed to read it", false, nil //nolint:nilerr // the check is optional
		}

		for _, c := range list.Items {
			if c.Annotations["storageclass.kubernetes.io/is-default-class"] == "true" {
				classes = append(classes, c)
			}
		}
	}

	if len(classes) == 0 {
		return "the operator checks whether the StorageClass of the PVCs allows expansion", false, nil
	}

	class := classes[0]
	if class.AllowVolumeExpansion == nil || !*class.AllowVolumeExpansion {
		return "", false, exit.Errorf(exit.Refused,
			"if its CSI driver supports expansion, allow it: "+
				o.Factory.Program().Kubectl(`patch storageclass %s -p '{"allowVolumeExpansion":true}'`, class.Name),
			"cannot resize: StorageClass %s does not set allowVolumeExpansion", class.Name)
	}

	return "StorageClass " + class.Name + " allows expansion", true, nil
}

// addEditionLine warns in the plan if the edition of SQL Server cannot use all of the requested CPU or memory.
func addEditionLine(plan *change.Plan, desired *v1alpha1.ServerSpec, version string) {
	if text := server.DescribeUnusedResources(desired, version); text != "" {
		plan.Add("edition", "%s", text)
	}
}

// describeRequest lists the requested resources.
func (o *Options) describeRequest() string {
	var parts []string
	for _, wanted := range o.volumes {
		if wanted.Size != nil {
			parts = append(parts, wanted.Kind.SizeFlag()+" "+wanted.Size.String())
		}

		if wanted.MaxSize != nil {
			parts = append(parts, wanted.Kind.MaxSizeFlag()+" "+wanted.MaxSize.String())
		}

		if wanted.Class != "" {
			parts = append(parts, wanted.Kind.SizeFlag()+"-class "+wanted.Class)
		}
	}

	if o.Rebuild && len(parts) == 0 {
		return "volumes as in the spec"
	}

	if o.cpu != nil {
		parts = append(parts, "cpu "+o.cpu.String())
	}

	if o.memory != nil {
		parts = append(parts, "memory "+o.memory.String())
	}

	return strings.Join(parts, ", ")
}

// mergePatch returns the change as a JSON merge patch, which the result and a dry run show.
func (o *Options) mergePatch(current *v1alpha1.ServerSpec) map[string]any {
	spec := map[string]any{}
	if len(o.volumes) > 0 {
		spec["storage"] = o.storagePatch()
	}

	requests := map[string]any{}
	limits := map[string]any{}
	if o.memory != nil {
		requests["memory"] = o.memory.String()
		limits["memory"] = o.memory.String()
	}

	if o.cpu != nil {
		requests["cpu"] = o.cpu.String()
		if _, limited := current.Resources.Limits["cpu"]; limited {
			limits["cpu"] = o.cpu.String()
		}
	}

	resources := map[string]any{}
	if len(requests) > 0 {
		resources["requests"] = requests
	}

	if len(limits) > 0 {
		resources["limits"] = limits
	}

	if len(resources) > 0 {
		spec["resources"] = resources
	}

	return map[string]any{"spec": spec}
}

// patchText returns the JSON merge patch of the resize as text, which a dry run prints.
func (o *Options) patchText(current *v1alpha1.ServerSpec) string {
	b, err := json.Marshal(o.mergePatch(current))
	if err != nil { // maps of strings always marshal
		return ""
	}

	return string(b)
}
