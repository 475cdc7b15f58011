package ag

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// ReasonCertificateMissing: a replica lacks a certificate that protects a database or backups.
const ReasonCertificateMissing = "CertificateMissing"

// TaskExportCertificate reads a certificate of master with its private key, as a [CertificateTask] for another replica.
const TaskExportCertificate TaskKind = "export-certificate"

// ExportTask names that certificate.
type ExportTask struct {
	Thumbprint string `json:"thumbprint"`
}

// Keys is what an instance manager says about the encryption keys of its server. Thumbprints are in
// upper-case hexadecimal digits.
type Keys struct {
	// Held are the certificates of master whose private keys the server has, without those of the mirroring endpoint.
	Held []string `json:"held,omitempty"`
	// Needed are the certificates that every replica must have, each once.
	Needed []CertificateNeed `json:"needed,omitempty"`
	// MasterKeys are the databases of the group whose own master key a service master key encrypts.
	MasterKeys []MasterKey `json:"masterKeys,omitempty"`
	// Passwords are the families of the databases for whose master keys the server has a credential.
	Passwords []string `json:"passwords,omitempty"`
	// Newest is zero unless the spec asks for encryption, and the server has a certificate for that.
	Newest NewestCertificate `json:"newest,omitzero"`
	// CertificatesCut and MasterKeysCut are true if those lists are too long, and incomplete.
	CertificatesCut bool `json:"certificatesCut,omitempty"`
	MasterKeysCut   bool `json:"masterKeysCut,omitempty"`
}

// CertificateNeed is a certificate that protects something.
type CertificateNeed struct {
	Thumbprint string `json:"thumbprint"`
	// Database is one that it protects now. It is empty if only backups or older transaction log may need
	// the certificate.
	Database string `json:"database,omitempty"`
	// Others are the further databases of the group that it protects, at most 100.
	Others []string `json:"others,omitempty"`
	// Grouped: that database is in the group, so a replica without the certificate can neither follow nor take over.
	Grouped bool `json:"grouped,omitempty"`
	// Unused: it is new, and is copied before its first use. Nothing is lost with it.
	Unused bool `json:"unused,omitempty"`
}

// MasterKey is a database with a master key of its own.
type MasterKey struct {
	Database string `json:"database"`
	Family   string `json:"family"`
}

// Lacks reports whether the server is known to be without a certificate. k can be nil.
func (k *Keys) Lacks(thumbprint string) bool {
	return k != nil && !k.CertificatesCut && !slices.Contains(k.Held, thumbprint)
}

// String names the certificate for people.
func (n CertificateNeed) String() string {
	switch {
	case n.Unused:
		return "the new certificate 0x" + n.Thumbprint
	case n.Database == "":
		return "certificate 0x" + n.Thumbprint + ", which backups may need"
	case len(n.Others) > 0:
		return "certificate 0x" + n.Thumbprint + " of databases " +
			humanize.Some(append([]string{n.Database}, n.Others...), 3)
	}

	return "certificate 0x" + n.Thumbprint + " of database " + n.Database
}

// Certificate is a needed certificate that a replica has, or had when it last reported.
type Certificate struct {
	CertificateNeed
	Holders []string `json:"holders"`
	// Error is why the last attempt to copy it has failed.
	Error string `json:"error,omitempty"`
}

// Certificates are those of a group, by thumbprint.
type Certificates []Certificate

// Track returns the certificates after a snapshot. What a replica held stays known while it does not
// report. One that no replica has is left out, because waiting for it would never end: a contained group
// can have it inside, or a person has dropped it.
func (all Certificates) Track(s Snapshot, holder string) (now Certificates) {
	primary := s.Find(holder)
	if primary != nil && primary.Local.Role != RolePrimary {
		primary = nil
	}

	all = slices.Clone(all)
	for i := range s.Replicas {
		for _, n := range cmp.Or(s.Replicas[i].Manager.Keys, &Keys{}).Needed {
			if !slices.ContainsFunc(all, func(c Certificate) bool { return c.Thumbprint == n.Thumbprint }) {
				all = append(all, Certificate{
					CertificateNeed: CertificateNeed{Thumbprint: n.Thumbprint, Unused: n.Unused},
				})
			}
		}
	}

	for _, c := range all {
		if c, needed := c.refreshFrom(s, primary); needed && len(c.Holders) > 0 {
			now = append(now, c)
		}
	}

	slices.SortFunc(now, func(a, b Certificate) int { return strings.Compare(a.Thumbprint, b.Thumbprint) })

	return now
}

// refreshFrom updates one certificate. Only the primary knows what protects a database now, because a secondary
// can be behind.
func (c Certificate) refreshFrom(s Snapshot, primary *Replica) (_ Certificate, needed bool) {
	was := c.Holders
	use := CertificateNeed{Thumbprint: c.Thumbprint, Unused: c.Unused}

	older := primary != nil && primary.Manager.isTooOldForKeys()
	c.Holders = nil
	for i := range s.Replicas {
		r := &s.Replicas[i]
		k := r.Manager.Keys
		if k == nil {
			if slices.Contains(was, r.Name) && !c.Unused {
				c.Holders = append(c.Holders, r.Name)
				needed = true
			}

			continue
		}

		if slices.Contains(k.Held, c.Thumbprint) {
			c.Holders = append(c.Holders, r.Name)
		}

		for _, n := range k.Needed {
			if n.Thumbprint != c.Thumbprint {
				continue
			}

			needed = true

			use.Unused = use.Unused && n.Unused
			if !use.Grouped && n.Database != "" && (r == primary || older || !n.Grouped) {
				use = n
			}
		}
	}

	if older || (primary != nil && primary.Manager.Keys != nil) || !c.Grouped {
		c.CertificateNeed = use
	}

	if older && c.Grouped && !slices.Contains(c.Holders, primary.Name) { // its database is open there
		c.Holders = append(c.Holders, primary.Name)
	}

	slices.Sort(c.Holders)

	if len(c.Lacking(s)) == 0 {
		c.Error = ""
	}

	return c, needed
}

func (m ManagerStatus) isTooOldForKeys() bool { return m.Reach == ReachOK && m.Level < LevelKeys }

func (r *Replica) lacksCertificate(c Certificate) bool {
	return r.Mode != ModeConfigurationOnly && r.Manager.Keys.Lacks(c.Thumbprint)
}

// Lacking returns the data replicas that are known to be without the certificate.
func (c Certificate) Lacking(s Snapshot) (names []string) {
	for i := range s.Replicas {
		if s.Replicas[i].lacksCertificate(c) {
			names = append(names, s.Replicas[i].Name)
		}
	}

	return names
}

// Unfit says which certificate of a database in the group the replica lacks, or returns "".
func (all Certificates) Unfit(r *Replica) string {
	for _, c := range all {
		if c.Grouped && r.lacksCertificate(c) {
			return "it lacks " + c.String()
		}
	}

	return ""
}

// Awaited says which certificate a replica must get before it gets copies of databases, or returns "". One that only
// backups need holds it up until the first failure: the replica can then be seeded instead of restored.
func (all Certificates) Awaited(r *Replica) string {
	for _, c := range all {
		switch {
		case (!c.Grouped && c.Error != "") || r.Mode == ModeConfigurationOnly:
		case r.lacksCertificate(c):
			return r.Name + " lacks " + c.String() + "; " + c.Progress()
		case r.Manager.Keys == nil && r.Manager.Reach == ReachOK && !r.Manager.isTooOldForKeys() && c.Grouped:
			return r.Name + " has not reported yet whether it has " + c.String()
		}
	}

	return ""
}

// Progress says what becomes of a certificate that a replica lacks.
func (c Certificate) Progress() string { return cmp.Or(c.Error, "the operator is copying it") }

// LastCopy returns why the volume of a replica must be kept (I4), or "": no other replica has one of its certificates.
// stays reports whether another replica counts. stuck is true if copying that certificate has failed.
func (all Certificates) LastCopy(replica string, stays func(other string) bool) (why string, stuck bool) {
	for _, c := range all {
		if slices.Contains(c.Holders, replica) &&
			!slices.ContainsFunc(c.Holders, func(h string) bool { return h != replica && stays(h) }) {
			return fmt.Sprintf("it has the last copy of %s (%s)", c, c.Progress()), c.Error != ""
		}
	}

	return "", false
}

// KeepsKeys returns a test for [Certificates.LastCopy]: the replica has just reported, and is neither stopping nor
// being removed. Its volume may be next to be replaced.
func (s Snapshot) KeepsKeys(p Policy) func(replica string) bool {
	return func(replica string) bool {
		r := s.Find(replica)

		return r != nil &&
			(r.Manager.Keys != nil || r.Manager.isTooOldForKeys()) &&
			!r.Pod.Terminating &&
			!p.Leaves(replica)
	}
}
