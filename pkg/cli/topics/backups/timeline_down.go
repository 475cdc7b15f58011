package backups

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

// openTimeout limits the first contact with a store. One that only pods can reach may never respond to this machine.
const openTimeout = 20 * time.Second

// TimelineWhileDown reads the timeline from the store itself, because no instance manager runs that could be asked.
func TimelineWhileDown(ctx context.Context, call *change.Call, database string) (backup.Listing, error) {
	source, _, err := OpenOwnArchive(ctx, call, Of(call).Status.Archive)
	if err != nil {
		server := Of(call)
		hold := call.ReportedLifecycle().Hold()
		hint := "read the store with your own keys: " +
			ListCommand(call.Factory.Program(), server.Spec.Backup.Effective().Store, server.Status.Archive) +
			"; or " + hold.EndVerb + " it: " + call.Command(hold.EndVerb, call.Name)

		return backup.Listing{}, exit.Errorf(exit.Refused, hint,
			"%s is %s, and its store cannot be read from here: %w", call.Name, hold.State, err)
	}

	listing, problems, err := source.Listing(ctx, database)
	listing.Unusable = archive.DescribeProblems(problems)

	return listing, Explain(err)
}

// readOwnCredentials reads the keys and the CA that the server's spec names. The keys in the user's environment are
// never used, because the resource's author has chosen the address of the store.
func readOwnCredentials(ctx context.Context, call *change.Call) (backup.Credentials, error) {
	spec := call.ServerSpec().Backup.Effective().Store

	keys, ca := spec.References()
	if keys == nil {
		return backup.Credentials{}, errors.New("only its pods have the identity for it")
	}

	var secret corev1.Secret
	if err := call.Client.Get(ctx, client.ObjectKey{Namespace: call.Namespace, Name: keys.Name}, &secret); err != nil {
		return backup.Credentials{}, fmt.Errorf("read the Secret %s: %w", keys.Name, err)
	}

	credentials, err := store.CredentialsFromSecret(spec.Location(), "Secret "+keys.Name, secret.Data)
	if err != nil || ca == nil {
		return credentials, err
	}

	var configMap corev1.ConfigMap
	if err := call.Client.Get(ctx, client.ObjectKey{Namespace: call.Namespace, Name: ca.Name}, &configMap); err != nil {
		return backup.Credentials{}, fmt.Errorf("read the ConfigMap %s: %w", ca.Name, err)
	}

	pem := cmp.Or(string(configMap.BinaryData[ca.Key]), configMap.Data[ca.Key])
	credentials.CA, err = store.ReadCA("key "+ca.Key+" of ConfigMap "+ca.Name, pem)

	return credentials, err
}
