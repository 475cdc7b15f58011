package objectsync

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// certificatePrefix must not begin with kubectl_mssql, because the archive leaves out such certificates.
const certificatePrefix = "encryption_"

// CertificateName returns the name of the successor of a certificate, which can be "". The random part keeps apart the
// certificates that two primaries create before either knows of the other's.
func CertificateName(newest, random string) string {
	var generation int
	_, _ = fmt.Sscanf(newest, certificatePrefix+"%d", &generation) // 0 if there is none

	return fmt.Sprintf("%s%06d_%s", certificatePrefix, generation+1, strings.ToLower(random))
}

// NewestCertificate returns the thumbprint of the certificate that a server would use next, or "". names has its
// certificates by thumbprint. Servers with the same certificates agree.
func NewestCertificate(p ag.EncryptionPolicy, names map[string]string) (newest string) {
	for thumbprint, name := range names {
		generation, _, _ := strings.Cut(strings.TrimPrefix(name, certificatePrefix), "_")
		own := strings.HasPrefix(name, certificatePrefix) &&
			len(generation) == 6 &&
			strings.Trim(generation, "0123456789") == ""
		if (p.FromSecret && thumbprint == p.Brought) || (!p.FromSecret && own && name > names[newest]) {
			newest = thumbprint
		}
	}

	return newest
}

// Values of encryption_state in sys.dm_database_encryption_keys. The others mean that a change is running.
const (
	NoEncryptionKey = 0
	Unencrypted     = 1
	Encrypted       = 3
)

// TDE is what the server says about the encryption of one user database.
type TDE struct {
	Name                      string
	Online, ReadOnly, Grouped bool
	// Apart is true for a restored copy, and Busy during init scripts or a restore, and while it joins the group.
	Apart, Busy    bool
	State, Percent int
	// Certificate is empty if there is no key, or if an asymmetric key protects it.
	Certificate string
}

// TDEStep is the next statement for a database.
type TDEStep int

// The steps, in their order.
const (
	NoTDEStep TDEStep = iota
	CreateEncryptionKey
	ChangeCertificate
	TurnEncryptionOn
)

// TDEPlan is what a declared database needs. Why is empty if it is as declared.
type TDEPlan struct {
	ag.PendingDatabase
	Step TDEStep
}

// PlanTDE returns a plan for each database that the policy names. ignored is spec.ignoredDatabases of a group.
func PlanTDE(p ag.EncryptionPolicy, databases []TDE, group bool, ignored []string) (plans []TDEPlan) {
	changing := slices.ContainsFunc(databases, TDE.isChanging)
	for _, d := range databases {
		outside := d.Apart || (group && !d.Grouped && Ignored(ignored, d.Name))
		if !Ignored(p.Databases, d.Name) ||
			(outside &&
				!slices.ContainsFunc(p.Databases, func(n string) bool { return strings.EqualFold(n, d.Name) })) {
			continue
		}

		plan := TDEPlan{
			PendingDatabase: ag.PendingDatabase{
				Name:     d.Name,
				Rotating: d.State == Encrypted && d.nextStep(p.Certificate) == ChangeCertificate,
			},
		}
		plan.WithoutKey = d.Online && d.State == NoEncryptionKey
		switch step := d.nextStep(p.Certificate); {
		case outside && !d.Busy:
			plan.Why = "is a restored copy or is outside the group, so the operator leaves it alone"
			plan.Blocked = true
		case d.isChanging():
			plan.Why = fmt.Sprintf("is being encrypted (%d%%)", d.Percent/10*10)
		case step == NoTDEStep:
		case !d.Online:
			plan.Why = "is not online"
			plan.Blocked = true
		case d.ReadOnly:
			plan.Why = "is read-only, and can be encrypted only while it is not"
			plan.Blocked = true
		case d.Busy:
			plan.Why = "waits for other work on it: init scripts, a restore, or joining the group"
		case group && !d.Grouped:
			plan.Why = "is not in the group: add it, or list it in spec.ignoredDatabases"
			plan.Blocked = true
		case changing || p.Certificate == "":
			plan.Why = "waits for its turn"
		default:
			plan.Why = "waits for its turn"
			plan.Step = step
		}

		plans = append(plans, plan)
	}

	for _, name := range p.Databases {
		if !isPattern(name) && !matchesAny(name, databases) {
			plans = append(plans, TDEPlan{PendingDatabase: ag.PendingDatabase{
				Name: name,
				Why: "is no user database of this server: correct spec.encryption.databases, " +
					"unless it is still to be created",
				Blocked:    true,
				WithoutKey: true,
			}})
		}
	}

	return plans
}

// UnmatchedPatterns returns the declared patterns that match no database. They block nothing, because a pattern also
// stands for databases that are created later.
func UnmatchedPatterns(p ag.EncryptionPolicy, databases []TDE) (patterns []string) {
	for _, name := range p.Databases {
		if name != "*" && isPattern(name) && !matchesAny(name, databases) {
			patterns = append(patterns, name)
		}
	}

	return patterns
}

func isPattern(name string) bool { return strings.HasSuffix(name, "*") }

func matchesAny(nameOrPattern string, databases []TDE) bool {
	return slices.ContainsFunc(databases, func(d TDE) bool { return Ignored([]string{nameOrPattern}, d.Name) })
}

func (d TDE) isChanging() bool {
	return d.State != NoEncryptionKey && d.State != Unencrypted && d.State != Encrypted
}

// nextStep leaves a key under an asymmetric key as it is, because that is kept in a key vault.
func (d TDE) nextStep(certificate string) TDEStep {
	switch {
	case d.State == NoEncryptionKey:
		return CreateEncryptionKey
	case d.Certificate != "" && d.Certificate != certificate:
		return ChangeCertificate
	case d.State == Unencrypted:
		return TurnEncryptionOn
	}

	return NoTDEStep
}
