package expiry

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// Facts is what one pass knows about the certificates.
type Facts struct {
	Scope *scope.Scope
	// Report is the engine's, for a group whose servers were checked.
	Report *agops.Report
	// Manager is the answer of the instance manager of a standalone instance.
	Manager ag.ManagerStatus
	Now     time.Time
}

// Fill updates status.certificates and the condition CertificatesCurrent.
func (f Facts) Fill(v server.View) {
	s := v.StatusFields()
	next := v1alpha1.CertificatesStatus{Expiries: f.listExpiries(*s.Certificates)}
	if stored := *s.Certificates; stored != nil {
		next.RequestedAt = stored.RequestedAt
	}

	if next.RequestedAt == nil && len(next.Expiries) == 0 {
		*s.Certificates = nil
		return
	}

	*s.Certificates = &next
	if c, known := f.judgeCertificatesCurrent(next.Expiries,
		meta.FindStatusCondition(*s.Conditions, v1alpha1.ConditionCertificatesCurrent)); known {
		c.Type, c.ObservedGeneration, c.LastTransitionTime = v1alpha1.ConditionCertificatesCurrent,
			f.Scope.Resource.GetGeneration(), metav1.NewTime(f.Now)
		meta.SetStatusCondition(s.Conditions, c)
	}
}

// observedReplica returns what the pass has seen of a replica, which may be nothing.
func (f Facts) observedReplica(name string) ag.Replica {
	if f.Report != nil {
		if r := f.Report.Snapshot.Find(name); r != nil {
			return *r
		}
	}

	return ag.Replica{Name: name, Manager: f.Manager}
}

// listExpiries lists the certificates in use. A date that this pass has not seen stays as it is stored.
func (f Facts) listExpiries(stored *v1alpha1.CertificatesStatus) []v1alpha1.CertificateExpiry {
	var list []v1alpha1.CertificateExpiry

	add := func(kind v1alpha1.CertificateKind, name string, seen, guess time.Time) {
		if at := firstKnown(seen, expiryOf(stored, kind, name), guess); !at.IsZero() {
			list = append(list, v1alpha1.CertificateExpiry{
				Kind:    kind,
				Name:    name,
				Expires: metav1.NewTime(at.UTC().Truncate(time.Second)),
			})
		}
	}
	var authority time.Time
	for _, name := range f.Scope.Server.Replicas {
		r := f.observedReplica(name)
		secret := f.Scope.Expiries.Secrets[name]
		add(v1alpha1.CertificateEndpoint, name, r.Local.EndpointCertExpiry, time.Time{})
		// An older instance manager does not report what its server serves. That is the first date that
		// was seen in the Secret.
		add(v1alpha1.CertificateTDS, name, r.Manager.ServesUntil, secret.TDS)
		add(v1alpha1.CertificateManager, name, secret.Manager, time.Time{})
		authority = firstKnown(authority, secret.Authority)
	}

	if users := f.Scope.Server.Spec.AuthoritySecretName(); users != "" {
		add(v1alpha1.CertificateServerAuthority, users, f.Scope.Expiries.ServerAuthority, time.Time{})
	}

	name := v1alpha1.CASecretName(f.Scope.Server.Name)
	add(v1alpha1.CertificateAuthority, name, authority, time.Time{})

	previous := expiryOf(stored, v1alpha1.CertificatePreviousAuthority, name)
	if seen := f.Scope.Expiries.Previous; seen != nil {
		previous = *seen
	}

	if previous.After(f.Now) {
		add(v1alpha1.CertificatePreviousAuthority, name, previous, time.Time{})
	}

	return list
}

func firstKnown(times ...time.Time) time.Time {
	for _, t := range times {
		if !t.IsZero() {
			return t
		}
	}

	return time.Time{}
}

func expiryOf(s *v1alpha1.CertificatesStatus, kind v1alpha1.CertificateKind, name string) time.Time {
	for _, e := range cmp.Or(s, &v1alpha1.CertificatesStatus{}).Expiries {
		if e.Kind == kind && e.Name == name {
			return e.Expires.Time
		}
	}

	return time.Time{}
}

// MarkRestarts adds to the outdated pods those whose server presents a certificate that is about to expire, if their
// Secret has a better one. It reports whether it has added any.
func (f Facts) MarkRestarts() bool {
	sc := f.Scope
	limit := f.Now.Add(scope.RestartAhead)
	// this may be the last window before the expiry
	if w := sc.Window; w.This.Open(f.Now) && w.Following.End.After(limit) {
		limit = w.Following.End
	}

	for _, name := range sc.Server.Replicas {
		pod, m := sc.Pods[name], f.observedReplica(name).Manager
		if pod == nil || m.Reach != ag.ReachOK || m.PodUID != string(pod.UID) || slices.Contains(sc.Outdated, name) {
			continue
		}

		served := m.ServesUntil
		if m.Level < ag.LevelDayTwo {
			served = expiryOf(sc.Server.Status().Certificates, v1alpha1.CertificateTDS, name)
		}

		if !served.IsZero() && served.Before(limit) && sc.Expiries.Secrets[name].TDS.After(limit) {
			sc.Outdated = append(sc.Outdated, name)
			sc.Expiries.Restarts = append(sc.Expiries.Restarts, name)
		}
	}

	return len(sc.Expiries.Restarts) > 0
}

// Superseded returns when the TDS certificate that a server presents expires, or zero unless its Secret
// has one that lasts longer.
func (f Facts) Superseded(name string) time.Time {
	served := firstKnown(f.observedReplica(name).Manager.ServesUntil,
		expiryOf(f.Scope.Server.Status().Certificates, v1alpha1.CertificateTDS, name))
	if !f.Scope.Expiries.Secrets[name].TDS.After(served) {
		return time.Time{}
	}

	return served
}
