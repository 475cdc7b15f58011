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
	// Report is the engine's report on a group whose servers were checked, or nil.
	Report *agops.Report
	// Manager is the status of the instance manager of a standalone instance.
	Manager ag.ManagerStatus
	Now     time.Time
}

// Fill updates status.certificates and the condition CertificatesCurrent.
func (f Facts) Fill(view server.View) {
	fields := view.StatusFields()
	next := v1alpha1.CertificatesStatus{Expiries: f.listExpiries(*fields.Certificates)}
	if stored := *fields.Certificates; stored != nil {
		next.RequestedAt = stored.RequestedAt
	}

	if next.RequestedAt == nil && len(next.Expiries) == 0 {
		*fields.Certificates = nil
		return
	}

	*fields.Certificates = &next
	storedCondition := meta.FindStatusCondition(*fields.Conditions, v1alpha1.ConditionCertificatesCurrent)
	if condition, known := f.judgeCertificatesCurrent(next.Expiries, storedCondition); known {
		condition.Type = v1alpha1.ConditionCertificatesCurrent
		condition.ObservedGeneration = f.Scope.Resource.GetGeneration()
		condition.LastTransitionTime = metav1.NewTime(f.Now)
		meta.SetStatusCondition(fields.Conditions, condition)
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

	// add lists a certificate with the date that this pass has seen, or else the stored date, or else the guess.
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
		replica := f.observedReplica(name)
		secret := f.Scope.Expiries.Secrets[name]
		add(v1alpha1.CertificateEndpoint, name, replica.Local.EndpointCertExpiry, time.Time{})
		// An older instance manager does not report which certificate its server serves. The first date that was
		// seen in the Secret then counts.
		add(v1alpha1.CertificateTDS, name, replica.Manager.ServesUntil, secret.TDS)
		add(v1alpha1.CertificateManager, name, secret.Manager, time.Time{})
		authority = firstKnown(authority, secret.Authority)
	}

	if usersSecret := f.Scope.Server.Spec.AuthoritySecretName(); usersSecret != "" {
		add(v1alpha1.CertificateServerAuthority, usersSecret, f.Scope.Expiries.ServerAuthority, time.Time{})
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

// expiryOf returns the date that the status, which may be nil, has for a certificate, or zero.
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
	// An open window may be the last chance to restart before the expiry, so look ahead to the end of the next window.
	if window := sc.Window; window.This.IsOpenAt(f.Now) && window.Following.End.After(limit) {
		limit = window.Following.End
	}

	for _, name := range sc.Server.Replicas {
		pod := sc.Pods[name]
		manager := f.observedReplica(name).Manager

		podResponds := pod != nil && manager.Reach == ag.ReachOK && manager.PodUID == string(pod.UID)
		if !podResponds || slices.Contains(sc.Outdated, name) {
			continue
		}

		servedUntil := manager.ServesUntil
		if manager.Level < ag.LevelDayTwo {
			servedUntil = expiryOf(sc.Server.Status().Certificates, v1alpha1.CertificateTDS, name)
		}

		if !servedUntil.IsZero() && servedUntil.Before(limit) && sc.Expiries.Secrets[name].TDS.After(limit) {
			sc.Outdated = append(sc.Outdated, name)
			sc.Expiries.Restarts = append(sc.Expiries.Restarts, name)
		}
	}

	return len(sc.Expiries.Restarts) > 0
}

// SupersededCertificateExpiry returns when the TDS certificate that a server presents expires, or zero unless its
// Secret has one that lasts longer.
func (f Facts) SupersededCertificateExpiry(name string) time.Time {
	served := firstKnown(f.observedReplica(name).Manager.ServesUntil,
		expiryOf(f.Scope.Server.Status().Certificates, v1alpha1.CertificateTDS, name))
	if !f.Scope.Expiries.Secrets[name].TDS.After(served) {
		return time.Time{}
	}

	return served
}
