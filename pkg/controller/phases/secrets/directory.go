package secrets

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/directory"
)

// keytabRecheck is the delay between readings of the user's keytab, which no watch covers.
const keytabRecheck = 30 * time.Second

// EnsureDirectory copies a usable keytab to the Secret that pods mount, and gives the scope what that Secret holds. No
// fault of the user's Secret is an error, because pods must be recreated in spite of it.
func (s *Reconciler) EnsureDirectory(ctx context.Context, sc *scope.Scope) error {
	spec, name := sc.Server.Spec.ActiveDirectory, v1alpha1.DirectorySecretName(sc.Server.Name)
	if spec == nil {
		return s.deleteKeytabCopy(ctx, sc, name)
	}

	own, err := s.readSecret(ctx, sc.Server.Namespace, name)
	if err != nil {
		return err
	}

	var data map[string][]byte
	if own != nil && own.Labels[v1alpha1.LabelManagedBy] == v1alpha1.ManagedBy {
		data = own.Data
	}

	report := &scope.DirectoryReport{}
	if !sc.Paused {
		sc.Directory = report
		if next, fault := s.copyKeytab(ctx, sc); fault == nil {
			data = next.Data
			sc.Requeue(keytabRecheck)
		} else {
			report.Fault = fault.Error()
			sc.Requeue(scope.InputRecheck)
		}
	}

	st := &report.Status
	if d := directory.Parse(data[directory.FileDomain]); d != nil {
		sc.Server.Directory = d
		// was usable
		st.KeyVersion, st.ServicePrincipals, _ = directory.ReadKeytab(data[directory.FileKeytab], d.Realm, d.Account)
	}

	st.MissingServicePrincipals = slices.DeleteFunc(sc.Server.ServicePrincipals(s.ClusterDomain), func(n string) bool {
		return slices.Contains(st.ServicePrincipals, n)
	})

	return nil
}

// copyKeytab returns the Secret that it has applied.
func (s *Reconciler) copyKeytab(ctx context.Context, sc *scope.Scope) (*corev1.Secret, error) {
	spec := sc.Server.Spec.ActiveDirectory

	users := &corev1.Secret{}
	ref := spec.KeytabSecretRef
	switch err := s.Live.Get(ctx, client.ObjectKey{Namespace: sc.Server.Namespace, Name: ref.Name}, users); {
	case client.IgnoreNotFound(err) != nil:
		return nil, fmt.Errorf("the operator cannot read Secret %s: %w", ref.Name, err)
	case len(users.Data[ref.Key]) == 0:
		return nil, fmt.Errorf("there is no Secret %s with the key %s, or that is empty; create it with the keytab",
			ref.Name, ref.Key)
	case users.Labels[v1alpha1.LabelManagedBy] == v1alpha1.ManagedBy:
		return nil, fmt.Errorf("the operator has created Secret %s; name one of your own in keytabSecretRef", ref.Name)
	}

	version, _, err := directory.ReadKeytab(users.Data[ref.Key], spec.Realm, spec.Account)
	if err != nil {
		return nil, fmt.Errorf("the key %s of Secret %s %w", ref.Key, ref.Name, err)
	}

	domain := &directory.Domain{
		Realm:       spec.Realm,
		ShortName:   spec.ShortName,
		Account:     spec.Account,
		Controllers: spec.DomainControllers,
		KeyVersion:  version,
	}

	own := sc.Server.DirectorySecret(domain, users.Data[ref.Key])
	if owned, err := s.ApplyIfOwned(ctx, own); owned {
		return own, err
	}

	return nil, fmt.Errorf("the operator needs the name %s for its copy of the keytab; delete or rename that Secret",
		own.Name)
}

// deleteKeytabCopy deletes the copy of a keytab that the spec no longer names, once no pod mounts it.
func (s *Reconciler) deleteKeytabCopy(ctx context.Context, sc *scope.Scope, name string) error {
	var own corev1.Secret
	if err := s.Get(ctx, client.ObjectKey{Namespace: sc.Server.Namespace, Name: name}, &own); err != nil ||
		sc.Paused ||
		!metav1.IsControlledBy(&own, sc.Resource) {
		return client.IgnoreNotFound(err)
	}

	var pods corev1.PodList
	if err := s.List(
		ctx, &pods, client.InNamespace(sc.Server.Namespace), client.MatchingLabels(sc.Server.Selector()),
	); err != nil {
		return fmt.Errorf("list pods: %w", err)
	}

	if slices.ContainsFunc(pods.Items, func(p corev1.Pod) bool { return desired.MountsDirectory(&p) }) {
		return nil
	}

	return client.IgnoreNotFound(s.Delete(ctx, &own, client.Preconditions{UID: &own.UID}))
}
