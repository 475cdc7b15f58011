package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// judgeEncryptionKeysInSync returns the verdict for EncryptionKeysInSync, and whether to set it. It is True only if every
// data replica has reported, and stays False until then.
func judgeEncryptionKeysInSync(f GroupFacts) (Verdict, bool) {
	r := f.Report

	replicas := slices.DeleteFunc(slices.Clone(r.Snapshot.Replicas), func(x ag.Replica) bool {
		return x.Mode == ag.ModeConfigurationOnly
	})
	var missing []string
	for _, c := range r.Memory.Certificates {
		if lacking := c.Lacking(r.Snapshot); len(lacking) > 0 {
			missing = append(missing,
				fmt.Sprintf("missing on %s: %s; %s", strings.Join(lacking, ", "), c, c.Progress()))
		}
	}

	keys := masterKeys(replicas, r.Policy)

	closed, now := describeMissingKeyPasswords(replicas, keys, primaryWithInheritedDatabases(f))
	was := FindCondition(f.Group.Status.Conditions, v1alpha1.ConditionEncryptionKeysInSync)
	switch {
	case len(now) > 0:
		text := fmt.Sprintf("the master key of database %s may not open on the primary %s now",
			humanize.Some(now, maxNamed), f.Holder())

		return falseVerdict(v1alpha1.ReasonMasterKeyMayNotOpen, text+"; "+joinFirstSentences(append(closed, missing...))), true
	case len(missing) > 0:
		return falseVerdict(v1alpha1.ReasonCertificateMissing, joinFirstSentences(append(missing, closed...))), true
	case len(closed) > 0:
		return falseVerdict(v1alpha1.ReasonMasterKeyPasswordMissing, joinFirstSentences(closed)), true
	case was.Reason == "" && len(keys)+len(r.Memory.Certificates) == 0:
		return Verdict{}, false
	}

	for _, x := range replicas {
		older, command := ag.OlderManager(&x, ag.LevelKeys, r.Policy.Commands())
		switch k := x.Manager.Keys; {
		case older != "":
			return unknownVerdict(v1alpha1.ReasonManagerOutdated,
				older+", so its certificates are neither checked nor copied. To update it: "+command), true
		case k == nil:
			return unknownVerdict(v1alpha1.ReasonNotChecked, notReportedText(x.Name)), was.Status != metav1.ConditionFalse
		case k.CertificatesCut || k.MasterKeysCut:
			return unknownVerdict(v1alpha1.ReasonNotChecked,
				x.Name+" has too many certificates or master keys to report, so you must keep them equal "+
					"on all replicas"), true
		}
	}

	return trueVerdict(v1alpha1.ReasonAsExpected,
		"every data replica has the certificates and the passwords of master keys that the databases need"), true
}

// masterKeys returns those that any replica reports, because a new primary may not show a key that it cannot open. The
// replicas of a contained group share one service master key.
func masterKeys(replicas []ag.Replica, p ag.Policy) (all []ag.MasterKey) {
	if p.Contained || len(replicas) < 2 {
		return nil
	}

	for _, x := range replicas {
		all = append(all, cmp.Or(x.Manager.Keys, &ag.Keys{}).MasterKeys...)
	}

	slices.SortFunc(all, func(a, b ag.MasterKey) int { return strings.Compare(a.Database, b.Database) })

	return slices.Compact(all)
}

// describeMissingKeyPasswords has a sentence for each key whose password a replica lacks. The primary needs it too:
// once another replica has opened the key, that one's service master key encrypts it. onPrimary are the
// databases whose password primary lacks.
func describeMissingKeyPasswords(replicas []ag.Replica, keys []ag.MasterKey, primary string) (texts, onPrimary []string) {
	for _, key := range keys {
		var lacking []string
		for _, x := range replicas {
			if k := x.Manager.Keys; k != nil && !k.MasterKeysCut && !slices.Contains(k.Passwords, key.Family) {
				lacking = append(lacking, x.Name)
			}
		}

		if slices.Contains(lacking, primary) {
			onPrimary = append(onPrimary, key.Database)
		}

		if len(lacking) > 0 {
			texts = append(texts, fmt.Sprintf("the master key of database %s can fail to open on a primary without "+
				"its password (Msg 15581); "+
				"set spec.masterKeyPasswordSecretRef of its SQLServerDatabase and see the condition MasterKeyReady "+
				"there, or run on %s, with the password of that key: %s",
				key.Database, strings.Join(lacking, ", "), tsql.StoreMasterKeyPasswordManually(key.Database)))
		}
	}

	return texts, onPrimary
}

// primaryWithInheritedDatabases returns the primary if its databases may come from another server, or "". The first one opens
// its keys without passwords.
func primaryWithInheritedDatabases(f GroupFacts) string {
	moved := func(c ag.RoleChange) bool {
		return c.Result == ag.ChangeDone && c.Kind != ag.ChangeBootstrap && c.From != c.To
	}
	if f.Group.Spec.RestoreFrom == nil && !slices.ContainsFunc(f.Report.Memory.History, moved) {
		return ""
	}

	return f.Holder()
}

func joinFirstSentences(texts []string) string {
	if more := len(texts) - maxNamedDifferences; more > 0 {
		texts = append(texts[:maxNamedDifferences], fmt.Sprintf("%d more are not named here", more))
	}

	return strings.Join(texts, ". Also, ")
}
