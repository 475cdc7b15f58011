package change

import (
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/gitops"
)

// PlanSpec adds to a plan which tool manages an object, what it does to the change from seen to want, and
// that change for Git.
// A verb must call it before it asks: Patch, PatchServer and PatchObject change no spec without it.
func (c *Call) PlanSpec(plan *Plan, seen, want client.Object) error {
	c.planned = append(c.planned, kindAndName(seen))
	notice, err := gitops.OfPatch(kindOf(seen), seen, want)
	c.addOwnerNotice(plan, notice)

	return err
}

// PlanServerSpec is PlanSpec for an edit of what a group and an instance have in common.
func (c *Call) PlanServerSpec(plan *Plan, edit func(*v1alpha1.ServerSpec)) error {
	want := c.storedServer().Copy()
	edit(want.ServerSpec())

	return c.PlanSpec(plan, c.storedServer().Object(), want.Object())
}

// PlanCreation adds a new object for Git to a plan, if a tool manages its server.
func (c *Call) PlanCreation(plan *Plan, object Object) error {
	notice, err := gitops.OfCreation(kindOf(object), object, c.Object())
	c.addOwnerNotice(plan, notice)

	return err
}

// PlanDeletion adds to a plan that a tool manages an object, and can create it again.
func (c *Call) PlanDeletion(plan *Plan, object Object) {
	c.addOwnerNotice(plan, gitops.OfDeletion(kindOf(object), object))
}

// addOwnerNotice records for the plan and the result that Argo CD, Flux or Helm manages an object. notice may be nil.
func (c *Call) addOwnerNotice(plan *Plan, notice *gitops.Notice) {
	if notice != nil {
		plan.Add("owner", "%s", notice.Effect)
		plan.gitNotices = append(plan.gitNotices, *notice)
		c.gitNotices = append(c.gitNotices, *notice)
	}
}

// checkPlanned refuses a change of a spec that no plan has shown, so that the first test of a new verb
// finds the omission.
func (c *Call) checkPlanned(seen, want client.Object) error {
	if slices.Contains(c.planned, kindAndName(seen)) {
		return nil
	}

	patch, err := gitops.SpecPatch(seen, want)
	if patch != nil {
		return fmt.Errorf(
			"cannot change the spec of %s: the plan of %s does not have this change, which is a bug in the plugin",
			seen.GetName(), c.Verb,
		)
	}

	return err
}

func kindAndName(o client.Object) string { return kindOf(o) + "/" + o.GetName() }

func kindOf(o client.Object) string {
	switch o := o.(type) {
	case Object:
		return o.Declaration().Kind
	case *v1alpha1.SQLServerInstance:
		return "SQLServerInstance"
	}

	return "SQLServerAvailabilityGroup"
}
