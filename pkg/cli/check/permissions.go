package check

import (
	"context"
	"fmt"
	"slices"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// checkPermissions asks the API server whether this user may apply each kind of the installation.
func (ch *Checker) checkPermissions(ctx context.Context) []Row {
	s := &section{title: "Permissions"}
	objects, err := manifests.Render(ch.Render)
	if err != nil {
		s.addReadError("installation", err)
		return s.rows
	}

	wanted := accessToApply(ch, objects)
	var denied []string
	for _, a := range wanted {
		allowed, err := ch.isAllowed(ctx, a)
		if err != nil {
			s.addReadError("your permissions", err)
			return s.rows
		}

		if !allowed {
			denied = append(denied, describeAccess(a))
		}
	}

	if len(denied) > 0 {
		s.addFailure(CodePermission, "to install", "you are not allowed to "+strings.Join(denied, "; "),
			"ask a cluster administrator to install, or to grant you these verbs")

		return s.rows
	}

	s.addOK("to install", fmt.Sprintf("you are allowed to apply all %d kinds", len(distinctKinds(objects))))

	grant := authorizationv1.ResourceAttributes{
		Group:    "rbac.authorization.k8s.io",
		Resource: "clusterroles",
		Verb:     "escalate",
	}
	all := authorizationv1.ResourceAttributes{Group: "*", Resource: "*", Verb: "*"}
	if ok, err := ch.isAllowed(ctx, grant); err == nil && !ok {
		if ok, err := ch.isAllowed(ctx, all); err == nil && !ok {
			s.addWarning(CodePermission, "to grant", "you are not allowed to grant permissions that you do not have",
				"the API server rejects the operator's roles unless you have all their rules; "+
					"use a cluster administrator's account")

			return s.rows
		}
	}

	s.addOK("to grant", "you are allowed to grant the operator its permissions")

	return s.rows
}

func distinctKinds(objects []*unstructured.Unstructured) []string {
	var out []string
	for _, u := range objects {
		if !slices.Contains(out, u.GetKind()) {
			out = append(out, u.GetKind())
		}
	}

	return out
}

// accessToApply returns one access review for each kind, namespace and verb. Server-side apply needs patch, and also create
// for an object that does not exist yet.
func accessToApply(ch *Checker, objects []*unstructured.Unstructured) []authorizationv1.ResourceAttributes {
	var out []authorizationv1.ResourceAttributes
	for _, u := range objects {
		gvk := u.GroupVersionKind()
		plural := strings.ToLower(gvk.Kind) + "s"
		switch {
		case strings.HasSuffix(gvk.Kind, "Policy"):
			plural = strings.ToLower(strings.TrimSuffix(gvk.Kind, "y")) + "ies"
		case gvk.Group == apiextensionsv1.GroupName:
			plural = "customresourcedefinitions"
		}

		for _, verb := range []string{"create", "patch"} {
			a := authorizationv1.ResourceAttributes{
				Group:     gvk.Group,
				Resource:  plural,
				Verb:      verb,
				Namespace: u.GetNamespace(),
			}
			if !slices.Contains(out, a) {
				out = append(out, a)
			}
		}
	}

	return out
}

func (ch *Checker) isAllowed(ctx context.Context, a authorizationv1.ResourceAttributes) (bool, error) {
	review := &authorizationv1.SelfSubjectAccessReview{
		Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &a},
	}
	if err := ch.Client.Create(ctx, review); err != nil {
		return false, fmt.Errorf("check whether you are allowed to %s: %w", describeAccess(a), err)
	}

	return review.Status.Allowed, nil
}

func describeAccess(a authorizationv1.ResourceAttributes) string {
	what := a.Verb + " " + a.Resource
	if a.Group != "" {
		what += "." + a.Group
	}

	if a.Namespace != "" {
		what += " in namespace " + a.Namespace
	}

	return what
}
