package cutover

import (
	"cmp"
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// checkLastBackupsPossible refuses to close a source from which the standby would not get its last backups. unsure is true if the
// source's primary has not told all that could prevent them.
func (h *plannedCutover) checkLastBackupsPossible(ctx context.Context) (unsure bool, err error) {
	if h.closure.Stage != "" {
		return false, nil
	}

	if h.isSourceOperatorDown(ctx) {
		return false, exit.Errorf(exit.Refused, "see "+h.source.Command("check"),
			"the source was not closed: there is no heartbeat from its operator, which has to close its Services")
	}

	managers, err := backups.Managers(h.source)
	if err != nil {
		return false, err
	}

	primary := backups.Of(h.source).Pods[:1]
	report := cluster.AskManagers(ctx, managers, h.source.Namespace, primary)[primary[0]].Report

	s := cmp.Or(report.Backups, &backup.Summary{})
	older := report.Level < ag.LevelNamedBackups
	for _, p := range s.Problems {
		if older && p.Reason == rules.ReasonNotOnline {
			s.Obstacles = append(s.Obstacles, p)
		}
	}

	for _, p := range s.Obstacles {
		if hint := h.hintForObstacle(p); hint != "" {
			return false, exit.Errorf(exit.Refused, hint,
				"the source was not closed, because it cannot take its last backups: %s", backups.Printable(p.Message))
		}
	}

	return older || !s.Known || len(s.Obstacles) >= backup.MaxProblems, nil
}

// isSourceOperatorDown reports whether no operator in the source's cluster is active. If none is found, it
// looks in the default namespace.
func (h *plannedCutover) isSourceOperatorDown(ctx context.Context) bool {
	silent := func(namespace string) bool {
		lock, err := cluster.ReadLeaderLease(ctx, h.source.Client, namespace, h.source.Factory)
		return err == nil && lock.Silent()
	}
	var all appsv1.DeploymentList
	if err := h.source.Client.List(ctx, &all, client.MatchingLabels{
		manifests.LabelPart: manifests.LabelPartValue,
	}); err != nil || len(all.Items) == 0 {
		return silent(manifests.DefaultNamespace)
	}

	return !slices.ContainsFunc(all.Items, func(d appsv1.Deployment) bool { return !silent(d.Namespace) })
}

// hintForObstacle returns what to do about an obstacle, or "" if the cutover can finish in spite of it.
func (h *plannedCutover) hintForObstacle(p backup.Problem) string {
	status := h.source.Command("status", h.source.Name)
	switch {
	case p.Database == "":
		return "see " + status
	case p.Severity != backup.SeverityNote:
		return "correct that, or leave the database behind with spec.backup.excludedDatabases of the source; see " +
			status
	}

	r := backups.Of(&h.Call).Restore
	followed := len(r.Databases) < int(r.TotalDatabases) ||
		slices.ContainsFunc(r.Databases, func(d v1alpha1.RestoredDatabase) bool { return d.Name == p.Database })
	if !followed || slices.Contains(h.without, p.Database) {
		return ""
	}

	args := []string{h.Name, "--source-context", h.sourceContext}
	if h.sourceNamespace+h.sourceName != "" {
		args = append(args, "--source-namespace", h.source.Namespace, "--source-name", h.source.Name)
	}

	for _, name := range append(slices.Clip(h.without), p.Database) {
		args = append(args, "--without", name)
	}

	return "bring the database online, or give it up: " + h.Command("cutover", args...)
}
