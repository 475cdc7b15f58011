package secrets

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// signer is the user's authority in spec.tls.authoritySecretName, with the names that the owner of its Secret allows.
type signer struct {
	*certs.UsersAuthority
	// allowedNames holds DNS names, and patterns that begin with *.
	allowedNames []string
}

// signableNames returns those of the names that both the authority's name constraints and its owner allow.
func (s *signer) signableNames(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !s.Permits(name) || !s.ownerAllows(name)
	})
}

// ownerAllows reports whether a DNS name matches one of the allowed names or patterns.
func (s *signer) ownerAllows(name string) bool {
	return slices.ContainsFunc(s.allowedNames, func(pattern string) bool {
		matchesDomain := strings.HasPrefix(pattern, "*.") && strings.HasSuffix(name, pattern[1:])
		return pattern == name || pattern == "*" || matchesDomain
	})
}

// unsignableNames returns the names that the authority does not sign.
func (s *signer) unsignableNames(names []string) []string {
	signed := s.signableNames(names)
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(signed, name) })
}

// readUserAuthority reads the authority of spec.tls.authoritySecretName. It returns nil if the spec names none, or if
// it is unusable; in that case it records a problem.
func (r *Reconciler) readUserAuthority(ctx context.Context, sc *scope.Scope) (*signer, error) {
	name := sc.Server.Spec.AuthoritySecretName()
	namespace := sc.Server.Namespace

	if name == "" {
		return nil, nil
	}

	reportFault := func(reason, fault string) { reportUnusableAuthority(sc, name, reason, fault) }

	secret, err := r.readUserSecret(ctx, namespace, name, reportFault)
	if secret == nil {
		return nil, err
	}

	authority, fault, steps := r.readSigner(sc, secret)
	if authority == nil {
		reportUnusableAuthority(sc, name, v1alpha1.ReasonInvalidSpec, fault, steps...)
		return nil, nil
	}

	sc.Expiries.ServerAuthority = authority.Expires()
	if lacking := authority.unsignableNames(sc.Server.Spec.TLS.DNSNames); len(lacking) > 0 {
		sc.Requeue(scope.InputRecheck)
		sc.AddProblem(scope.NewProblem(v1alpha1.ReasonInvalidSpec,
			fmt.Sprintf(
				"the certificates lack %s of spec.tls.dnsNames. The annotation %s of Secret %s must list such names, "+
					"and the CA's name constraints must permit them",
				strings.Join(lacking, ", "), v1alpha1.AnnotationAllowedNames, name)))
	}

	return authority, nil
}

// reportUnusableAuthority records that the user's certificate authority in the named Secret cannot be used. Running
// servers keep their certificates. Before the first start, the problem blocks the creation of pods.
func reportUnusableAuthority(sc *scope.Scope, name, reason, fault string, steps ...advice.Step) {
	sc.Requeue(scope.InputRecheck)

	sc.Expiries.AuthorityProblem = fmt.Sprintf("Secret %s in spec.tls.authoritySecretName %s", name, fault)
	if scope.HasStarted(sc.Server) {
		sc.AddProblem(scope.NewProblem(reason,
			"the servers keep their present certificates, because "+sc.Expiries.AuthorityProblem,
			steps...))
	} else { // no server must begin with a certificate that its clients do not trust
		sc.Refuse(reason, sc.Expiries.AuthorityProblem, steps...)
	}
}

// readSigner returns the certificate authority in a user's Secret. If it cannot be used, the result is nil, and why
// completes a sentence that begins with the Secret's name.
func (r *Reconciler) readSigner(sc *scope.Scope, secret *corev1.Secret) (_ *signer, why string, _ []advice.Step) {
	switch {
	case secret.Labels[v1alpha1.LabelManagedBy] == v1alpha1.ManagedBy:
		return nil, "belongs to the operator", []advice.Step{advice.Do("Name a Secret of your own", "")}
	case secret.Labels[v1alpha1.LabelUsable] != v1alpha1.UsableAsAuthority:
		mark := advice.On(secret.Namespace, "secret", secret.Name).
			Relabel(v1alpha1.LabelUsable, v1alpha1.UsableAsAuthority)

		return nil, "is not marked for that use", []advice.Step{advice.Do("To allow it", mark)}
	}

	authority, err := certs.ReadAuthority(
		secret.Data[desired.KeyTLSCert], secret.Data[desired.KeyTLSKey], secret.Data[desired.KeyCA], r.Clock.Now(),
	)
	if err != nil {
		return nil, fmt.Sprintf("cannot be used: %v", err), nil
	}

	namespaceDomain := secret.Namespace + ".svc"
	result := &signer{UsersAuthority: authority, allowedNames: r.namesAllowedByOwner(secret, namespaceDomain)}

	// The authority must sign the names of the Services and pods. Those in spec.tls.dnsNames are optional.
	needed := slices.DeleteFunc(sc.Server.UserCertificateNames(), func(name string) bool {
		return slices.Contains(sc.Server.Spec.TLS.DNSNames, name)
	})
	if lacking := result.unsignableNames(needed); len(lacking) > 0 {
		return nil, fmt.Sprintf("cannot be used: the CA's name constraints do not permit %s. They must permit %s",
			lacking[0], namespaceDomain), nil
	}

	return result, "", nil
}

// namesAllowedByOwner returns the DNS names and patterns that the authority in a user's Secret may sign: those in the
// namespace's domain, and those that an annotation of the Secret lists. Short names are not allowed by default, because
// they can be public names: a Service "bank" in the namespace "dev" has the short name bank.dev.
func (r *Reconciler) namesAllowedByOwner(secret *corev1.Secret, namespaceDomain string) []string {
	namespacePattern := "*." + namespaceDomain
	annotation := secret.Annotations[v1alpha1.AnnotationAllowedNames]
	listed := strings.Fields(strings.ToLower(strings.ReplaceAll(annotation, ",", " ")))

	return append(listed, namespacePattern, namespacePattern+"."+r.ClusterDomain)
}
