package declared

import (
	"context"
	"crypto/sha256"
	"encoding/hex"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
)

// NewName returns the object name and the spec.name for a name that is not declared yet, as [change.ObjectName] does.
// If another object in the namespace has that name, it appends a checksum of the server and the name. all must be an
// empty list of the kind.
func NewName(
	ctx context.Context,
	call *change.Call,
	all client.ObjectList,
	name string,
) (objectName, specName string, err error) {
	if err := change.ListObjects(ctx, call.Client, call.Namespace, "objects", all); err != nil {
		return "", "", err
	}

	objectName, specName = change.ObjectName(name)

	taken := false
	err = meta.EachListItem(all, func(item runtime.Object) error {
		o, ok := item.(client.Object)
		taken = taken || (ok && o.GetName() == objectName)

		return nil
	})
	if !taken {
		return objectName, specName, err
	}

	sum := sha256.Sum256([]byte(call.Name + "/" + name))

	return objectName + "-" + hex.EncodeToString(sum[:4]), name, err
}
