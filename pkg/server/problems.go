package server

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	api "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/directory"
)

// Problem is something in the status of a server that needs attention. Every screen shows all of them.
type Problem struct {
	// Condition is the type of the condition that reports it, or "".
	Condition       string
	Reason, Message string
	// Topic names its row in check. Fallback stands for a reason that has no code.
	Topic, Fallback string
}

// test reports whether a condition is a problem.
type test func(View, *metav1.Condition) bool

// problemRows says which conditions are problems, the worst first. A row names the reasons that are none, so a new reason is shown.
var problemRows = []struct {
	condition       string
	bad             test
	topic, fallback string
}{
	{api.ConditionImageReady, isFalse(), "image", api.ReasonImagePullFailed},
	{api.ConditionConfigured, isFalse(), "servers", "NotConfigured"},
	{api.ConditionBootstrapFailed, isTrue(), "creation", api.ReasonBootstrapAttemptsUsedUp},
	{api.ConditionRestored, isFalse(restoreInOrder...), "restore", api.ReasonServerRestoreBlocked},
	{api.ConditionAvailable, unavailable, "writes", ""},
	{api.ConditionFailoverBlocked, isTrue(), "blocked failover", api.ReasonNoSafeCandidate},
	{api.ConditionPrimaryCutOff, isTrue(), "primary", api.ConditionPrimaryCutOff},
	{api.ConditionConfigurationCommitPending, isTrue(), "quorum", api.ConditionConfigurationCommitPending},
	{api.ConditionRecoveryBlocked, isTrue(), "repair", api.ReasonAttemptsUsedUp},
	{api.ConditionFailoverReady, noSuccessor, "failover", ""},
	{api.ConditionMoveReady, isFalse(api.ReasonPaused), "node loss", api.ReasonMoveBlocked},
	{api.ConditionEncrypted, isFalse(api.ReasonEncrypting), "encryption", api.ReasonEncryptionBlocked},
	{api.ConditionBackupsHealthy, isFalse(), "backup health", api.ReasonBackupsFailing},
	{api.ConditionLogsBackedUp, isFalse(), "transaction logs", "LogHeld"},
	{api.ConditionEncryptionKeysInSync, isFalse(), "encryption keys", api.ReasonCertificateMissing},
	{api.ConditionCertificatesCurrent, isFalse(), "certificates in use", api.ReasonCertificateExpires},
	{api.ConditionStoragePressure, isTrue(), "free space", api.ReasonVolumeFilling},
	{api.ConditionUsersHaveLogins, isFalse(), "database users", api.ReasonOrphanedUsers},
	{api.ConditionStorageResizing, isFalse(api.ReasonResizeComplete), "expansion", api.ReasonExpansionUnsupported},
	{api.ConditionDatabasesJoined, isFalse(api.ReasonJoining), "databases", api.ReasonDatabasesMissing},
	{api.ConditionDatabasesReady, lacksDatabases, "spec.databases", api.ReasonDatabasesMissing},
	{api.ConditionServerObjectsInSync, isFalse(), "logins and jobs", api.ReasonLoginsDiffer},
	{api.ConditionMonitoringLoginReady, isFalse(), "monitoring login", api.ReasonMonitoringLoginBlocked},
	{api.ConditionConfigured, hasFlawedPassword, "password of sa", api.ReasonInvisibleCharacter},
	{api.ConditionMonitoringLoginReady, hasFlawedPassword, "monitoring login", api.ReasonInvisibleCharacter},
	{api.ConditionDirectoryConfigured, isFalse(), "keytab", api.ReasonKeytabUnusable},
	{api.ConditionRollingChange, isTrue(api.ReasonRolloutInProgress, api.ReasonScalingInProgress, api.ReasonRestartScheduled), "rollout", api.ReasonRolloutWaits},
	{api.ConditionDefinitionOutdated, isTrue(), "CRD", api.ReasonDefinitionOutdated},
	{api.ConditionSettingsIgnored, isTrue(), "settings", api.ReasonSettingsIgnored},
	{api.ConditionDegraded, isTrue(), "health", ""}, // last, because it mostly repeats another row
}

// restoreInOrder are the reasons of the condition Restored that need no person.
var restoreInOrder = []string{api.ReasonRestoringServer, api.ReasonStandby, api.ReasonCuttingOver}

func isTrue(except ...string) test  { return is(metav1.ConditionTrue, except) }
func isFalse(except ...string) test { return is(metav1.ConditionFalse, except) }

func is(status metav1.ConditionStatus, except []string) test {
	return func(_ View, c *metav1.Condition) bool {
		return c.Status == status && !slices.Contains(except, c.Reason)
	}
}

// unavailable leaves out starts and role changes. Degraded reports those that follow a failure.
func unavailable(v View, c *metav1.Condition) bool {
	if slices.Contains([]api.Phase{api.PhaseSwitchingOver, api.PhaseFailingOver, api.PhaseBlocked}, v.Status().Phase) {
		return c.Reason == api.ReasonClosedForCutover
	}
	starting := append([]string{api.ReasonStarting, api.ReasonInitializing, api.ReasonNotInitialized}, restoreInOrder...)
	return isFalse(starting...)(v, c) || c.Reason == api.ReasonCommitsSlow
}

func noSuccessor(v View, c *metav1.Condition) bool {
	_, paused := api.Paused(v.Meta().Annotations)
	return isFalse(api.ReasonAutomaticFailoverOff)(v, c) && !paused && len(v.ReplicaNames()) > 1 && meta.IsStatusConditionTrue(v.Status().Conditions, api.ConditionAvailable)
}

func hasFlawedPassword(_ View, c *metav1.Condition) bool {
	return c.Reason == api.ReasonInvisibleCharacter
}

func lacksDatabases(v View, c *metav1.Condition) bool {
	return isFalse()(v, c) && (v.Group == nil || v.Group.Status.InitializationComplete)
}

// Problems returns the problems in the status, the worst first.
func (v View) Problems() []Problem {
	all := v.databaseProblems()
	for _, row := range problemRows {
		c := meta.FindStatusCondition(v.Status().Conditions, row.condition)
		if c == nil || !row.bad(v, c) || slices.ContainsFunc(all, func(p Problem) bool { return p.covers(c) }) {
			continue
		}
		p := Problem{c.Type, cmp.Or(c.Reason, row.fallback), c.Message, row.topic, row.fallback}
		if c.Type == api.ConditionFailoverReady {
			p.Reason, p.Message = "NotFailoverReady", "if the primary fails now, writes stop: "+c.Message
		}
		all = append(all, p)
	}
	if v.ForeignKeytab() {
		names := strings.Join((*v.StatusFields().ActiveDirectory).ServicePrincipals, ", ")
		text := "the keytab has " + names + ", and no name of a Service of this server or of tls.dnsNames. Check that it is the right keytab, or add a name that clients use to tls.dnsNames"
		all = append(all, Problem{Reason: "ServicePrincipalMissing", Message: text, Topic: "service principal names"})
	}
	return append(all, v.differentBuilds()...)
}

// ForeignKeytab reports whether the keytab has service principal names, and none of them leads to this server.
func (v View) ForeignKeytab() bool {
	names := cmp.Or(*v.StatusFields().ActiveDirectory, &api.ActiveDirectoryStatus{}).ServicePrincipals
	return len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool {
		host, _, _ := strings.Cut(strings.TrimPrefix(name, directory.Service), ":")
		service, _, _ := strings.Cut(host, ".")
		return service == v.Meta().Name || strings.HasPrefix(service, v.Meta().Name+"-") || slices.Contains(cmp.Or(v.ServerSpec().TLS, &api.TLSSpec{}).DNSNames, host)
	})
}

// covers reports whether a condition only repeats the problem.
func (p Problem) covers(c *metav1.Condition) bool {
	if c.Type == api.ConditionDegraded && (p.Reason == c.Reason || p.Condition == api.ConditionFailoverReady && c.Reason == api.ReasonNoSafeCandidate) {
		return true
	}
	return p.Message == c.Message
}

// UnavailableDatabases returns the databases that clients cannot open, the worst first.
func (v View) UnavailableDatabases() []api.UnavailableDatabase {
	if v.Instance != nil {
		return v.Instance.Status.UnavailableDatabases
	}
	return v.Group.Status.UnavailableDatabases
}

// databaseProblems has one problem for each reason.
func (v View) databaseProblems() (all []Problem) {
	for _, d := range v.UnavailableDatabases() {
		if i := slices.IndexFunc(all, func(p Problem) bool { return p.Reason == d.Reason }); i >= 0 {
			all[i].Message += "; " + d.Message()
		} else {
			all = append(all, Problem{Reason: d.Reason, Message: d.Message(), Topic: "database states"})
		}
	}
	return all
}

func (v View) differentBuilds() []Problem {
	s := v.Status()
	if v.Group == nil || s.Version == "" || !meta.IsStatusConditionFalse(s.Conditions, api.ConditionRollingChange) {
		return nil
	}
	var others []string
	for _, r := range v.Group.Status.ReplicaStatuses {
		if r.Version != "" && r.Version != s.Version {
			others = append(others, r.Name+" runs "+r.Version)
		}
	}
	if len(others) == 0 {
		return nil
	}
	text := "the primary runs SQL Server " + s.Version + ", but " + strings.Join(others, ", ") + ". Set spec.image to a tag that does not move"
	return []Problem{{Reason: "DifferentBuilds", Message: text, Topic: "builds"}}
}

// NoteProblems sets or removes the condition ProblemFound, which kubectl get shows. The rest of the status must be complete.
func (v View) NoteProblems(now time.Time) {
	var names []string
	for _, p := range v.Problems() {
		if !slices.Contains(names, p.Reason) {
			names = append(names, p.Reason)
		}
	}
	list := v.StatusFields().Conditions
	if len(names) == 0 {
		meta.RemoveStatusCondition(list, api.ConditionProblemFound)
		return
	}
	meta.SetStatusCondition(list, metav1.Condition{
		Type: api.ConditionProblemFound, Status: metav1.ConditionTrue, Reason: names[0], Message: strings.Join(names, ","),
		ObservedGeneration: v.Status().ObservedGeneration, LastTransitionTime: metav1.NewTime(now),
	})
}
