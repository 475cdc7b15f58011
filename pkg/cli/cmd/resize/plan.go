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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// checkAndPlan is the safety gate and the plan.
func (o *Options) checkAndPlan(
	ctx context.Context,
	want *v1alpha1.SQLServerAvailabilityGroup,
	rolls, grows bool,
) (*change.Plan, error) {
	g := o.Group
	p := &change.Plan{
		Title: fmt.Sprintf("Resize %s/%s: %s", g.Namespace, g.Name, o.describeRequest()),
		Level: change.Outage,
		Word:  g.Name,
	}
	if grows {
		if err := o.planStorage(ctx, p, &g.Spec.ServerSpec, " of every replica"); err != nil {
			return nil, err
		}
	}

	if rolls {
		addEditionLine(p, &want.Spec.ServerSpec, g.Status.Version)

		if err := o.planRollout(ctx, p, want); err != nil {
			return nil, err
		}
	}

	p.Detail("after", "the operator continues without this command")

	return p, o.PlanServerSpec(p, o.applyToSpec)
}

// checkExpandable asks the StorageClass. A user who may not read it gets the answer from the operator.
func (o *Options) checkExpandable(ctx context.Context, name *string) (text string, checked bool, err error) {
	var classes []storagev1.StorageClass

	if name != nil && *name == "" {
		return "", false, exit.Errorf(exit.Refused, "",
			"cannot resize: the PVCs have no StorageClass that can expand them")
	}

	if name != nil {
		var class storagev1.StorageClass

		err := o.Client.Get(ctx, client.ObjectKey{Name: *name}, &class)
		switch {
		case apierrors.IsNotFound(err):
			return "", false, exit.Errorf(exit.Refused, o.Factory.Program().Kubectl("get storageclass"),
				"cannot resize: StorageClass %s no longer exists", *name)
		case apierrors.IsForbidden(err):
			return "the operator checks whether the StorageClass allows expansion: you are not allowed to read it",
				false, nil
		case err != nil:
			return "", false, fmt.Errorf("read StorageClass %s: %w", *name, err)
		}

		classes = append(classes, class)
	} else {
		// The claims have the class that was the default when they were made; the operator knows which.
		var list storagev1.StorageClassList
		if err := o.Client.List(ctx, &list); err != nil {
			return "the operator checks whether the StorageClass allows expansion: you are not allowed to read it", false, nil //nolint:nilerr // a courtesy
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

func (o *Options) planRollout(ctx context.Context, p *change.Plan, want *v1alpha1.SQLServerAvailabilityGroup) error {
	g := o.Group
	if !g.Status.InitializationComplete {
		p.Add("effect", "the servers start with these resources")
		return nil
	}

	primary := g.Status.PrimaryReplica
	o.addMemoryLine(p, &want.Spec.ServerSpec)

	switch {
	case change.DataReplicas(g) == 1:
		p.Add("effect", "writes stop until SQL Server has restarted: there is no other replica")
		return nil
	case primary == "":
		p.Add("effect", "there is no primary: pods are replaced as soon as there is one")
	case g.RestartsInPlace(primary) != "":
		o.AddMove(ctx, p, false)
		p.Add("waits", "primary %s is not replaced before you move the primary or run %s",
			primary, o.Command("restart", g.Name, primary))
	case len(change.Judge(g, primary).Successors) == 0:
		p.Add("effect",
			"secondaries first; primary %s is replaced when a replica can take over without data loss; now none can",
			primary)
		o.AddLeftBehind(p)
	default:
		o.AddMove(ctx, p, false)
	}

	p.Add("order", "%s", change.OrderText(g))
	change.AddFailoverGap(p, g, change.Order(g))

	for _, name := range change.Order(g) {
		w := change.Judge(g, name)
		if text := w.Describe(); text != "" && !w.Primary {
			p.Add("writes", "while %s is down: %s", name, text)
			break
		}
	}

	for _, s := range g.Status.ReplicaStatuses {
		if s.Fenced {
			p.Add("waits", "%s is fenced: the others are replaced after you unfence it", s.Name)
		}
	}

	return nil
}

// addMemoryLine tells how much memory SQL Server itself may use.
func (o *Options) addMemoryLine(p *change.Plan, want *v1alpha1.ServerSpec) {
	if o.memory == nil {
		return
	}

	if fixed, ok := want.MSSQLConf["memory.memorylimitmb"]; ok {
		p.Add("memory", "%s; SQL Server itself uses up to %s MB, as set in spec.mssqlConf, and this does not change",
			o.memory.String(), fixed)

		return
	}

	p.Add("memory", "%s; SQL Server itself uses up to %d MB", o.memory.String(), want.MemoryLimitMB())
}

// addEditionLine names the resources that the edition does not use.
func addEditionLine(p *change.Plan, want *v1alpha1.ServerSpec, version string) {
	if text := server.BeyondEdition(want, version); text != "" {
		p.Add("edition", "%s", text)
	}
}

// describeRequest lists the requested resources.
func (o *Options) describeRequest() string {
	var parts []string
	for _, w := range o.volumes {
		if w.Size != nil {
			parts = append(parts, w.Kind.SizeFlag()+" "+w.Size.String())
		}

		if w.MaxSize != nil {
			parts = append(parts, w.Kind.MaxSizeFlag()+" "+w.MaxSize.String())
		}
	}

	if o.cpu != nil {
		parts = append(parts, "cpu "+o.cpu.String())
	}

	if o.memory != nil {
		parts = append(parts, "memory "+o.memory.String())
	}

	return strings.Join(parts, ", ")
}

// mergePatch is what is sent, as a merge patch.
func (o *Options) mergePatch(was *v1alpha1.ServerSpec) map[string]any {
	spec := map[string]any{}
	if len(o.volumes) > 0 {
		spec["storage"] = o.storagePatch()
	}

	requests := map[string]any{}
	limits := map[string]any{}
	if o.memory != nil {
		requests["memory"], limits["memory"] = o.memory.String(), o.memory.String()
	}

	if o.cpu != nil {
		requests["cpu"] = o.cpu.String()
		if _, limited := was.Resources.Limits["cpu"]; limited {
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

func (o *Options) patchText(was *v1alpha1.ServerSpec) string {
	b, err := json.Marshal(o.mergePatch(was))
	if err != nil { // maps of strings always marshal
		return ""
	}

	return string(b)
}
