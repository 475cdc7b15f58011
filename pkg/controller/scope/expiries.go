package scope

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
)

// Expiries are the dates of the certificates in the Secrets of a resource.
type Expiries struct {
	// Secrets holds them by replica.
	Secrets map[string]SecretDates
	// Previous is when the authority's certificate before the last renewal expires. It is nil if the pass has not read
	// the authority, and zero if there is none.
	Previous *time.Time
	// ServerAuthority is when the authority of spec.tls.authoritySecretName expires, and AuthorityProblem why it cannot
	// be used. Both are zero if the pass has not read it.
	ServerAuthority  time.Time
	AuthorityProblem string
	// Restarts lists the replicas that must restart to serve their renewed TDS certificate.
	Restarts []string
}

// SecretDates are the dates of the certificates in one replica's Secret. Those that cannot be read are zero.
type SecretDates struct {
	// TDS, Manager and Authority are when the certificates expire.
	TDS, Manager, Authority time.Time
	// Issued is when the operator issued the older one of the TDS and the manager certificate. A user's does not count.
	Issued time.Time
}

// NoteSecret records the certificates of a replica: their dates, and what the digest of its pod depends on.
func (s *Scope) NoteSecret(replica string, t desired.ReplicaTLS) {
	s.NoteCertificate(replica, t.ServerCert, t.CA)

	var d SecretDates
	if c, err := certs.ParseCertificate(t.CA); err == nil {
		d.Authority = c.NotAfter
	}

	if c, err := certs.ParseCertificate(t.ManagerCert); err == nil {
		d.Manager, d.Issued = c.NotAfter, certs.Issued(c)
	}

	if c, err := certs.ParseCertificate(t.ServerCert); err == nil {
		d.TDS = c.NotAfter
		if !s.Server.HasOwnCertificate() && certs.Issued(c).Before(d.Issued) {
			d.Issued = certs.Issued(c)
		}
	}

	if s.Expiries.Secrets == nil {
		s.Expiries.Secrets = map[string]SecretDates{}
	}

	s.Expiries.Secrets[replica] = d
}

// NotePreviousAuthority records the text of the annotation previous-expiry. One that is no time counts as removed.
func (s *Scope) NotePreviousAuthority(annotation string) {
	at, _ := time.Parse(time.RFC3339, annotation)
	s.Expiries.Previous = &at
}
