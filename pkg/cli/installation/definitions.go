package installation

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// KeepDefinitions refuses to install the CRDs of this plugin while an operator in another namespace is a minor
// version ahead: all operators of a cluster share the CRDs, and the older ones drop what that operator has stored in
// newer fields. Versions that cannot be read are let pass, and so are operators that cannot be seen.
func KeepDefinitions(ctx context.Context, c client.Reader, namespace string) error {
	own, err := Parse(version.Get().Version)
	if err != nil {
		return nil //nolint:nilerr // nothing to compare with
	}
	found, err := Find(ctx, c)
	if err != nil {
		return nil //nolint:nilerr // who may not look for operators can still manage one
	}
	for _, i := range found {
		other, err := Parse(i.Version)
		if err != nil || i.Namespace == namespace {
			continue
		}
		if other.Major() > own.Major() || other.Major() == own.Major() && other.Minor() > own.Minor() {
			return exit.Errorf(exit.Refused, fmt.Sprintf("use a plugin of version %s or newer; its flag --image can keep an older operator here", i.Version),
				"the CRDs of version %s would drop fields that the operator in namespace %s, version %s, has stored", own, i.Namespace, i.Version)
		}
	}
	return nil
}
