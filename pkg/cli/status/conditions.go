package status

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// roleConditions are the conditions that a role change overturns. While the status is out of date, the servers'
// reports replace them.
var roleConditions = []string{
	v1alpha1.ConditionAvailable, v1alpha1.ConditionFailoverBlocked, v1alpha1.ConditionFailoverReady,
	v1alpha1.ConditionPrimaryCutOff,
	v1alpha1.ConditionConfigurationCommitPending, v1alpha1.ConditionDegraded,
}

// problemsInStatus returns the problems in the status of a server, each with its code and the commands to run next.
func problemsInStatus(v server.View, self cmdline.Program, taints *Taints, outdated bool) (all []Problem) {
	name := v.Meta().Name
	for _, x := range v.Problems() {
		if outdated && slices.Contains(roleConditions, x.Condition) {
			continue
		}

		known := x.Reason
		if reasons.Code(known) == "" {
			known = cmp.Or(x.Fallback, known)
		}

		p := Problem{
			Code:    reasons.Code(known),
			Reason:  known,
			Message: x.Message,
			Fix:     []string{self.Name + " explain " + known},
			Topic:   x.Topic,
		}
		switch {
		case x.Condition == v1alpha1.ConditionBackupsHealthy:
			continue // backupFacts merges it with the reports of the instance managers
		case x.Condition == v1alpha1.ConditionLogsBackedUp:
			p.Fix = append(p.Fix, self.Command(
				"resize", name, "--"+v.ServerSpec().Storage.VolumeFor(v1alpha1.VolumeLog).SizeFlag(), "SIZE",
			))
		case x.Condition == v1alpha1.ConditionStoragePressure:
			turnHintIntoCommand(self, &p)
		case x.Condition == v1alpha1.ConditionConfigured:
			p.Message, p.Fix = taints.extendProblem(self, x.Message, []string{})
		case x.Condition == v1alpha1.ConditionDatabasesJoined && v.Group != nil:
			p.Fix = append([]string{}, Input{Group: v.Group, Self: self}.addDatabaseCommands()...)
		// which leaves no candidate
		case x.Condition == v1alpha1.ConditionFailoverReady,
			x.Condition == v1alpha1.ConditionFailoverBlocked && x.Reason != v1alpha1.ReasonVolumeLost:
			p.Fix = []string{self.Command("failover", name, "--dry-run")}
		case x.Reason == v1alpha1.ReasonDatabaseUnusable, x.Reason == v1alpha1.ReasonDatabaseRecovering:
			p.Fix = slices.Insert(p.Fix, 0, self.Command("logs", name, "--errorlog"))
		}

		all = append(all, p)
	}

	return all
}

// withDeclaredProblems adds a problem for each database and login of a server that is degraded or whose master key is not
// ready, unless the server itself reports that reason.
func withDeclaredProblems(
	own []Problem,
	v server.View,
	databases []v1alpha1.SQLServerDatabase,
	logins []v1alpha1.SQLServerLogin,
	self cmdline.Program,
) []Problem {
	all := own

	add := func(namespace string, d v1alpha1.Declaration) {
		if namespace != v.Meta().Namespace || d.Server != v.Meta().Name {
			return
		}

		for _, c := range *d.Conditions {
			bad := (c.Type == v1alpha1.ConditionDegraded && c.Status == metav1.ConditionTrue) ||
				(c.Type == v1alpha1.ConditionMasterKeyReady && c.Status == metav1.ConditionFalse)
			// Each login has its own Secret, so the server's problem with that reason is another one.
			flawedPassword := c.Type == v1alpha1.ConditionReady && c.Reason == v1alpha1.ReasonInvisibleCharacter
			if topic := d.What + " " + d.Name; flawedPassword || (bad && !hasReason(own, c.Reason)) {
				all = append(all, Problem{
					Code:    reasons.Code(c.Reason),
					Reason:  c.Reason,
					Message: topic + ": " + c.Message,
					Fix:     []string{self.Name + " explain " + c.Reason},
					Topic:   topic,
				})
			}
		}
	}
	for i := range databases {
		add(databases[i].Namespace, databases[i].Declaration())
	}

	for i := range logins {
		add(logins[i].Namespace, logins[i].Declaration())
	}

	return all
}

func hasReason(problems []Problem, reason string) bool {
	return slices.ContainsFunc(problems, func(p Problem) bool { return p.Reason == reason })
}

// warnOfUnavailableDatabase turns a good verdict into a warning while a database has failed, is recovering or may be without its
// master key, and returns the words for that.
func warnOfUnavailableDatabase(v server.View, reason *string, level *Level, exitCode *int) (words string) {
	var why string
	switch all, keys := v.UnavailableDatabases(), meta.FindStatusCondition(v.Status().Conditions,
		v1alpha1.ConditionEncryptionKeysInSync); {
	case len(all) > 0 && all[0].Reason != v1alpha1.ReasonDatabaseOffline:
		words, why = all[0].Name+" is "+all[0].State, all[0].Message()
	case keys != nil && keys.Reason == v1alpha1.ReasonMasterKeyMayNotOpen:
		words = "a master key may not open"
		why = "a master key may not open on the primary"
	}

	if words != "" && *level == LevelOK {
		*reason, *level, *exitCode = why, LevelWarn, 8
	}

	return words
}
