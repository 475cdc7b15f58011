package objectsync

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// certificatePrefix must not begin with kubectl_mssql, because the archive leaves out such certificates.
const certificatePrefix = "encryption_"

// CertificateName returns the name of the certificate after newest, which is "" if there is none yet. The random part
// keeps apart the certificates that two primaries create before either knows of the other's.
func CertificateName(newest, random string) string {
	var generation int
	_, _ = fmt.Sscanf(newest, certificatePrefix+"%d", &generation) // 0 if there is none

	return fmt.Sprintf("%s%06d_%s", certificatePrefix, generation+1, strings.ToLower(random))
}

// NewestCertificate returns the thumbprint of the certificate that a server would use next, or "": the one from the
// user's Secret if the policy has one, and otherwise the newest that the operator has created. names maps the
// thumbprints of the server's certificates to their names. Servers with the same certificates get the same result.
func NewestCertificate(policy ag.EncryptionPolicy, names map[string]string) string {
	newest := ""
	for thumbprint, name := range names {
		isFromSecret := policy.FromSecret && thumbprint == policy.Brought
		isNewerOwn := !policy.FromSecret && isOwnCertificateName(name) && name > names[newest]

		if isFromSecret || isNewerOwn {
			newest = thumbprint
		}
	}

	return newest
}

// isOwnCertificateName reports whether a name has the form that [CertificateName] returns. Such names sort by
// generation.
func isOwnCertificateName(name string) bool {
	const generationDigits = 6

	rest, hasPrefix := strings.CutPrefix(name, certificatePrefix)
	generation, _, _ := strings.Cut(rest, "_")

	return hasPrefix && len(generation) == generationDigits && strings.Trim(generation, "0123456789") == ""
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

// PlanTDE returns a plan for each database that the policy wants encrypted. inGroup is true on a replica of a group,
// and ignored is then the group's spec.ignoredDatabases.
func PlanTDE(policy ag.EncryptionPolicy, databases []TDE, inGroup bool, ignored []string) []TDEPlan {
	var plans []TDEPlan

	anyIsChanging := slices.ContainsFunc(databases, TDE.isChanging)
	for _, db := range databases {
		// A database that the operator leaves alone is reported only if the policy names it exactly, not by a pattern.
		missingFromGroup := inGroup && !db.Grouped
		leftAlone := db.Apart || (missingFromGroup && MatchesNameList(ignored, db.Name))
		matchesPolicy := MatchesNameList(policy.Databases, db.Name)

		if !matchesPolicy || (leftAlone && !containsFold(policy.Databases, db.Name)) {
			continue
		}

		step := db.nextStep(policy.Certificate)
		plan := TDEPlan{PendingDatabase: ag.PendingDatabase{
			Name:       db.Name,
			Rotating:   db.State == Encrypted && step == ChangeCertificate,
			WithoutKey: db.Online && db.State == NoEncryptionKey,
		}}

		switch {
		case leftAlone && !db.Busy:
			plan.Why = "is a restored copy or is outside the group, so the operator leaves it alone"
			plan.Blocked = true
		case db.isChanging():
			plan.Why = fmt.Sprintf("is being encrypted (%d%%)", db.Percent/10*10)
		case step == NoTDEStep:
			// The database is encrypted as declared.
		case !db.Online:
			plan.Why = "is not online"
			plan.Blocked = true
		case db.ReadOnly:
			plan.Why = "is read-only, and can be encrypted only while it is not"
			plan.Blocked = true
		case db.Busy:
			plan.Why = "waits for other work on it: init scripts, a restore, or joining the group"
		case missingFromGroup:
			plan.Why = "is not in the group: add it, or list it in spec.ignoredDatabases"
			plan.Blocked = true
		case anyIsChanging || policy.Certificate == "":
			plan.Why = "waits for its turn"
		default:
			plan.Why = "waits for its turn"
			plan.Step = step
		}

		plans = append(plans, plan)
	}

	return append(plans, planMissingDatabases(policy, databases)...)
}

// planMissingDatabases returns a blocked plan for each exact name in the policy that no database has.
func planMissingDatabases(policy ag.EncryptionPolicy, databases []TDE) []TDEPlan {
	var plans []TDEPlan
	for _, name := range policy.Databases {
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
func UnmatchedPatterns(policy ag.EncryptionPolicy, databases []TDE) (patterns []string) {
	for _, name := range policy.Databases {
		if name != "*" && isPattern(name) && !matchesAny(name, databases) {
			patterns = append(patterns, name)
		}
	}

	return patterns
}

func isPattern(name string) bool { return strings.HasSuffix(name, "*") }

func matchesAny(nameOrPattern string, databases []TDE) bool {
	return slices.ContainsFunc(databases, func(d TDE) bool { return MatchesNameList([]string{nameOrPattern}, d.Name) })
}

// isChanging reports whether SQL Server is encrypting or decrypting the database, or changing its key.
func (d TDE) isChanging() bool {
	return d.State != NoEncryptionKey && d.State != Unencrypted && d.State != Encrypted
}

// nextStep returns the next statement that the database needs to be encrypted under this certificate. An encryption key
// that an asymmetric key protects is left as it is, because that asymmetric key is kept in a key vault.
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
