package check

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// checkServers checks the groups and instances of a namespace; a name limits it to one.
func (ch *Checker) checkServers(ctx context.Context, server Server, namespace, name string) []Row {
	where := &section{title: "Groups and instances"}
	var groups v1alpha1.SQLServerAvailabilityGroupList
	if err := ch.Client.List(ctx, &groups, client.InNamespace(namespace)); err != nil {
		if !manifests.NoSuchKind(err) {
			where.addReadError("availability groups", err)
		}
	}

	var instances v1alpha1.SQLServerInstanceList
	if err := ch.Client.List(ctx, &instances, client.InNamespace(namespace)); err != nil {
		if !manifests.NoSuchKind(err) {
			where.addReadError("instances", err)
		}
	}

	declared := &section{title: where.title}
	var databases v1alpha1.SQLServerDatabaseList
	if err := ch.Client.List(ctx, &databases, client.InNamespace(namespace)); err != nil &&
		!manifests.NoSuchKind(err) &&
		len(groups.Items)+len(instances.Items) > 0 {
		declared.addNote(CodeUnseen, "declared databases", "cannot be checked: "+err.Error(), "")
	}

	var logins v1alpha1.SQLServerLoginList
	if err := ch.Client.List(ctx, &logins, client.InNamespace(namespace)); err != nil &&
		!manifests.NoSuchKind(err) &&
		len(groups.Items)+len(instances.Items) > 0 {
		declared.addNote(CodeUnseen, "declared logins", "cannot be checked: "+err.Error(), "")
	}

	operators, operatorsErr := installation.Find(ctx, ch.Client)
	alerts := &alertRules{
		client:       ch.Client,
		self:         ch.Self,
		operators:    operators,
		operatorsErr: operatorsErr,
		lookups:      map[string]error{},
	}

	rows := slices.Concat(where.rows, declared.rows)
	found := false
	for i := range groups.Items {
		g := &groups.Items[i]
		if name != "" && g.Name != name {
			continue
		}

		found = true
		s := &section{title: "Availability group " + g.Namespace + "/" + g.Name}
		ch.checkNamespaceWatched(s, g.Namespace, operators, operatorsErr)
		judgeGroup(s, g, ch.Self, databases.Items, logins.Items)
		ch.checkLease(ctx, s, server, g)
		names := g.ReplicaNames()
		ch.checkServerResources(ctx, s, server, g, &g.Spec.ServerSpec, names, databases.Items)
		judgeSingleReplica(s, g, ch.programFor(g))
		judgeEdition(s, g.Spec.Edition, g.Status.Version, true, ch.Self)
		judgeWastedResources(s, g, ch.Self)
		ch.checkBackups(ctx, s, backups.OfServer(g))
		judgeNewDatabases(s, g, databases.Items, server.Date)
		alerts.checkAlerts(ctx, s, g.Namespace)
		judgePullSecret(s, g, operators, ch.Self)
		ch.checkActiveDirectory(ctx, s, g)
		rows = append(rows, s.rows...)
	}

	for i := range instances.Items {
		in := &instances.Items[i]
		if in.Name != name && (name != "" || in.IsRestoreTest()) {
			continue
		}

		found = true
		s := &section{title: "Instance " + in.Namespace + "/" + in.Name}
		ch.checkNamespaceWatched(s, in.Namespace, operators, operatorsErr)
		judgeInstance(s, in, ch.Self, databases.Items, logins.Items)
		ch.checkServerResources(ctx, s, server, in, &in.Spec.ServerSpec, []string{in.ReplicaName()}, databases.Items)
		judgeEdition(s, in.Spec.Edition, in.Status.Version, false, ch.Self)
		judgeWastedResources(s, in, ch.Self)
		ch.checkBackups(ctx, s, backups.OfServer(in))
		judgeNewDatabases(s, in, databases.Items, server.Date)
		alerts.checkAlerts(ctx, s, in.Namespace)
		judgePullSecret(s, in, operators, ch.Self)
		ch.checkActiveDirectory(ctx, s, in)
		rows = append(rows, s.rows...)
	}

	switch {
	case found || len(where.rows) > 0:
	case name != "":
		where.addFailure(CodeVerdict, name, "there is no availability group or instance of that name in namespace "+namespace,
			ch.Self.Command("status")+" lists all groups and instances")
		rows = append(rows, where.rows...)
	default:
		in := "namespace " + namespace
		if namespace == "" {
			in = "any namespace"
		}

		where.addOK(rowNone, "there is no group or instance in "+in)
		rows = append(rows, where.rows...)
	}

	return rows
}

func (ch *Checker) checkNamespaceWatched(s *section, namespace string, operators []installation.Installation, err error) {
	if err != nil ||
		slices.ContainsFunc(operators, func(i installation.Installation) bool { return i.Watches(namespace) }) {
		return
	}

	s.addFailure(CodeUnwatched, "operator", "no operator watches namespace "+namespace,
		"add it to --watch-namespaces of an operator")
}

func judgeGroup(
	s *section,
	g *v1alpha1.SQLServerAvailabilityGroup,
	self cmdline.Program,
	databases []v1alpha1.SQLServerDatabase,
	logins []v1alpha1.SQLServerLogin,
) {
	self = self.In(g.Namespace)
	problems := status.Build(status.Input{Group: g, Declared: databases, Logins: logins, Self: self}).Problems

	look := self.Command("status", g.Name)
	verdict := string(g.Status.Phase)
	if g.Status.Reason != "" {
		verdict += ": " + g.Status.Reason
	}

	if judgeStandby(s, g.Status.Phase, g.Status.Conditions, g.Status.Restore, look) {
		judgeProblems(s, problems, self)
		return
	}

	switch g.Status.Phase {
	case v1alpha1.PhaseHealthy:
		judgeRunning(s, verdict, g.Status.Conditions, look)
	case v1alpha1.PhaseBlocked, v1alpha1.PhaseFailed, v1alpha1.PhaseFailingOver:
		s.addFailure(CodeVerdict, "verdict", verdict, look)
	case "":
		s.addWarning(CodeVerdict, "verdict", "the operator has not processed it yet", look)
	default:
		s.addWarning(CodeVerdict, "verdict", verdict, look)
	}

	if g.Status.ObservedGeneration > 0 && g.Status.ObservedGeneration < g.Generation {
		s.addWarning(CodeVerdict, "spec", "the operator has not processed the latest change yet", look)
	}

	var targets, refusals []string
	for _, r := range g.Status.ReplicaStatuses {
		switch {
		case r.Name == g.Status.PrimaryReplica:
		case r.FailoverReady:
			targets = append(targets, r.Name)
		case r.FailoverRefusal != "":
			refusals = append(refusals, r.Name+" "+r.FailoverRefusal)
		}
	}

	switch {
	case len(g.Replicas()) < 2:
	case len(targets) > 0:
		s.addOK("failover", strings.Join(targets, ", ")+" can take over without data loss")
	default:
		text := "no replica can take over without data loss"
		if len(refusals) > 0 {
			text += ": " + strings.Join(refusals, "; ")
		}

		s.addWarning(CodeNotSafe, "failover", text, self.Command("failover", g.Name, "--dry-run"))
	}

	judgeProblems(s, problems, self)
	s.addOK("address", fmt.Sprintf("applications connect to %s.%s.svc, not to %s", g.ListenerName(), g.Namespace, g.Name))
	judgeFieldManagers(s, g.ManagedFields)
}

// judgeRunning reports the verdict of a server whose phase is good. The phase does not cover free space.
func judgeRunning(s *section, verdict string, conditions []metav1.Condition, look string) {
	if c := meta.FindStatusCondition(conditions, v1alpha1.ConditionReady); c != nil &&
		c.Reason == v1alpha1.ReasonVolumeFull {
		s.addWarning(reasons.Code(c.Reason), "verdict", c.Message, look)
		return
	}

	s.addOK("verdict", verdict)
}

func judgeInstance(
	s *section,
	in *v1alpha1.SQLServerInstance,
	self cmdline.Program,
	databases []v1alpha1.SQLServerDatabase,
	logins []v1alpha1.SQLServerLogin,
) {
	self = self.In(in.Namespace)

	problems := status.BuildInstance(status.InstanceInput{
		Instance: in,
		Declared: databases,
		Logins:   logins,
		Self:     self,
	}).Problems
	verdict := string(in.Status.Phase)
	if in.Status.Reason != "" {
		verdict += ": " + in.Status.Reason
	}

	look := self.Command("status", in.Name)
	if judgeStandby(s, in.Status.Phase, in.Status.Conditions, in.Status.Restore, look) {
		judgeProblems(s, problems, self)
		return
	}

	switch in.Status.Phase {
	case v1alpha1.PhaseRunning:
		judgeRunning(s, verdict, in.Status.Conditions, look)
	case v1alpha1.PhaseFailed:
		s.addFailure(CodeVerdict, "verdict", verdict, look)
	default:
		s.addWarning(CodeVerdict, "verdict", verdict, look)
	}

	judgeProblems(s, problems, self)
	s.addOK("address",
		fmt.Sprintf("applications connect to %s.%s.svc, not to %s", in.ServiceName(), in.Namespace, in.Name))

	if c := meta.FindStatusCondition(in.Status.Conditions, v1alpha1.ConditionMoveReady); !in.Spec.NodeLoss.Moves() {
		s.addOK("node loss",
			"Wait: if its node is lost, the instance stays down until you act. "+
				"To move it then, set spec.nodeLoss.action to Move")
	} else if c != nil && c.Status == metav1.ConditionTrue {
		s.addOK("node loss", c.Message)
	}

	if c := meta.FindStatusCondition(in.Status.Conditions, v1alpha1.ConditionRollingChange); c != nil &&
		c.Reason == v1alpha1.ReasonRestartScheduled {
		s.addOK("restart window", c.Message)
	}

	judgeFieldManagers(s, in.ManagedFields)
}

// judgeFieldManagers reports the field managers that write another API version than the current one.
func judgeFieldManagers(s *section, fields []metav1.ManagedFieldsEntry) {
	present := v1alpha1.GroupVersion.String()
	var who []string
	for _, f := range fields {
		if f.APIVersion != present && strings.HasPrefix(f.APIVersion, v1alpha1.Group+"/") {
			who = append(who, fmt.Sprintf("%s (%s)", f.Manager, f.APIVersion))
		}
	}

	if len(who) > 0 {
		s.addWarning(CodeDeprecatedAPI, "API version",
			"written in a version other than "+present+" by "+strings.Join(who, ", "), "change the apiVersion there")
	}
}

// checkLease checks the group's Lease, which records the replica that may accept writes.
func (ch *Checker) checkLease(ctx context.Context, s *section, server Server, g *v1alpha1.SQLServerAvailabilityGroup) {
	if !g.Status.InitializationComplete {
		return
	}

	name := v1alpha1.LeaseName(g.Name)
	var l coordinationv1.Lease

	err := ch.Client.Get(ctx, client.ObjectKey{Namespace: g.Namespace, Name: name}, &l)
	switch {
	case apierrors.IsNotFound(err):
		s.addFailure(CodeNoLease, "Lease", name+" does not exist: the write lease cannot be renewed",
			ch.programFor(g).Command("logs", g.Name))

		return
	case err != nil:
		s.addReadError("Lease", err)
		return
	}

	judgeLease(s, &l, g, server.Date, ch.programFor(g))
}

// judgeLease checks the age of the last renewal. Both times come from the API server's clock.
func judgeLease(
	s *section,
	l *coordinationv1.Lease,
	g *v1alpha1.SQLServerAvailabilityGroup,
	now time.Time,
	self cmdline.Program,
) {
	a, why := kubestore.Decode(l, string(g.UID))
	if !a.Exists {
		s.addFailure(CodeNoLease, "Lease", why, "the operator recreates it; see "+self.Command("logs", g.Name))
		return
	}

	limit := g.Spec.AutomaticFailover.Timing.Effective().D()

	written, ok := cluster.LastWritten(l.ManagedFields)
	age := now.Sub(written).Round(time.Second)
	switch {
	case a.Holder.Zero():
		s.addFailure(CodeNotRenewed, "Lease", "it has no holder: writes are down", self.Command("status", g.Name))
	case ok && !now.IsZero() && age > limit:
		s.addFailure(
			CodeNotRenewed,
			"Lease",
			fmt.Sprintf("%s has not renewed it for %s", a.Holder.Replica, humanize.Age(age)),
			self.Command("status", g.Name),
		)
	default:
		s.addOK("Lease", fmt.Sprintf("held by %s, epoch %d", a.Holder.Replica, a.Epoch))
	}

	if a.NoWriteLease {
		s.addWarning(CodeNoWriteLease, "write lease",
			"SQL Server has none for this group (Msg 47116): a primary that does not respond must be proven stopped "+
				"before a failover", self.Name+" explain "+CodeNoWriteLease)
	} else {
		s.addOK("write lease", fmt.Sprintf("in use; a primary that does not respond stops accepting writes within %s",
			humanize.Duration(limit)))
	}
}

// checkServerResources runs the checks that groups and instances share: Secrets, volumes and pods.
func (ch *Checker) checkServerResources(
	ctx context.Context,
	s *section,
	server Server,
	owner client.Object,
	spec *v1alpha1.ServerSpec,
	replicas []string,
	databases []v1alpha1.SQLServerDatabase,
) {
	now := server.Date
	if now.IsZero() {
		now = server.Local
	}

	ch.checkSecrets(ctx, s, owner, spec, replicas, ch.checkMasterKeys(s, owner, databases), now)
	ch.checkVolumes(ctx, s, owner, claimNames(owner, spec, replicas))
	pods := ch.checkPods(ctx, s, owner, replicas)
	judgeMemory(s, spec, pods, ch.programFor(owner).Command("resize", owner.GetName()))
	judgeImage(s, spec.Image, ch.Self)

	if len(replicas) > 1 {
		ch.checkDisruptionBudget(ctx, s, owner)
	}
}

// claimNames returns the names of the PVCs that the spec asks for.
func claimNames(owner client.Object, spec *v1alpha1.ServerSpec, replicas []string) (names []string) {
	for _, replica := range replicas {
		volumes := spec.Storage.AllVolumes()
		if g, isGroup := owner.(*v1alpha1.SQLServerAvailabilityGroup); isGroup {
			volumes = g.VolumesOf(replica)
		}

		for _, v := range volumes {
			names = append(names, v.Kind.ClaimName(replica))
		}
	}

	return names
}

func (ch *Checker) checkVolumes(ctx context.Context, s *section, owner client.Object, wanted []string) {
	var claims corev1.PersistentVolumeClaimList
	if err := ch.Client.List(ctx, &claims, client.InNamespace(owner.GetNamespace()), client.MatchingLabels{
		v1alpha1.LabelInstance:  owner.GetName(),
		v1alpha1.LabelManagedBy: v1alpha1.ManagedBy,
	}); err != nil {
		s.addReadError("volumes", err)
		return
	}

	// A volume that was removed from the spec is retained, and no longer matters.
	claims.Items = slices.DeleteFunc(claims.Items, func(c corev1.PersistentVolumeClaim) bool {
		return c.Labels[v1alpha1.LabelVolume] != "" && !slices.Contains(wanted, c.Name)
	})

	classes := map[string]bool{}
	bound := 0
	for _, c := range claims.Items {
		if c.Status.Phase != corev1.ClaimBound {
			s.addWarning(
				CodeVolume,
				"volume "+c.Name,
				"is "+string(c.Status.Phase),
				ch.Self.Kubectl("-n %s describe pvc %s", c.Namespace, c.Name),
			)

			continue
		}

		bound++

		if c.Spec.StorageClassName != nil {
			classes[*c.Spec.StorageClassName] = true
		}
	}

	if bound < len(wanted) && bound == len(claims.Items) {
		s.addWarning(
			CodeVolume,
			"volumes",
			fmt.Sprintf("%d of %d PVCs exist", bound, len(wanted)),
			ch.programFor(owner).Command("status", owner.GetName()),
		)
	}

	var stuck, grow []string
	for name := range classes {
		var sc storagev1.StorageClass
		if err := ch.Client.Get(ctx, client.ObjectKey{Name: name}, &sc); err != nil {
			s.addReadError("class "+name, err)
			continue
		}

		if sc.AllowVolumeExpansion != nil && *sc.AllowVolumeExpansion {
			grow = append(grow, name)
		} else {
			stuck = append(stuck, name)
		}
	}

	slices.Sort(stuck)
	slices.Sort(grow)

	if len(stuck) > 0 {
		s.addWarning(CodeVolume, "growth", "volumes of class "+strings.Join(stuck, ", ")+" cannot be expanded",
			"watch the free space; to grow later, create a new group or instance with another class")
	}

	if len(grow) > 0 {
		s.addOK("growth", fmt.Sprintf("%d bound volumes; class %s can be expanded", bound, strings.Join(grow, ", ")))
	}
}

// checkPods judges the pods of a group or an instance, and returns them.
func (ch *Checker) checkPods(ctx context.Context, s *section, owner client.Object, replicas []string) []corev1.Pod {
	var pods corev1.PodList
	if err := ch.Client.List(ctx, &pods, client.InNamespace(owner.GetNamespace()), client.MatchingLabels{
		v1alpha1.LabelInstance:  owner.GetName(),
		v1alpha1.LabelManagedBy: v1alpha1.ManagedBy,
	}); err != nil {
		s.addReadError("pods", err)
		return nil
	}

	judgePods(s, pods.Items, replicas, ch.Self)

	return pods.Items
}

func judgePods(s *section, pods []corev1.Pod, replicas []string, self cmdline.Program) {
	ready := 0
	onNode := map[string][]string{}
	for i := range pods {
		p := &pods[i]
		if slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
		}) {
			ready++
		} else if why := installation.PodWaits(p); why != "" {
			s.addWarning(CodeNotReady, "pod "+p.Name, why, self.Kubectl("-n %s describe pod %s", p.Namespace, p.Name))
		}

		if p.Spec.NodeName != "" {
			onNode[p.Spec.NodeName] = append(onNode[p.Spec.NodeName], p.Name)
		}
	}

	text := fmt.Sprintf("%d of %d ready", ready, len(replicas))
	if ready < len(replicas) {
		s.addWarning(CodeNotReady, "replicas", text, "")
	} else {
		s.addOK("replicas", text)
	}

	if len(replicas) < 2 {
		return
	}

	var shared []string
	for node, names := range onNode {
		if len(names) > 1 {
			slices.Sort(names)
			shared = append(shared, strings.Join(names, " and ")+" on "+node)
		}
	}

	slices.Sort(shared)

	switch {
	case len(shared) > 0:
		s.addWarning(CodeSpread, "spread", strings.Join(shared, "; "),
			"the loss of one node stops all of them; add nodes or relax affinity")
	case len(onNode) < len(replicas):
		s.addNote(CodeUnseen, "spread",
			fmt.Sprintf("unknown: only %d of %d replicas have a node", len(onNode), len(replicas)), "")
	default:
		s.addOK("spread", fmt.Sprintf("%d replicas on %d nodes", len(pods), len(onNode)))
	}
}

func (ch *Checker) checkDisruptionBudget(ctx context.Context, s *section, owner client.Object) {
	var list policyv1.PodDisruptionBudgetList
	if err := ch.Client.List(ctx, &list, client.InNamespace(owner.GetNamespace()), client.MatchingLabels{
		v1alpha1.LabelInstance: owner.GetName(),
	}); err != nil {
		s.addReadError("budget", err)
		return
	}

	if len(list.Items) == 0 {
		s.addWarning(CodeBudget, "budget", "there is no PodDisruptionBudget", "see the operator's logs")
		return
	}

	judgeBudget(s, &list.Items[0], ch.programFor(owner).Command("status", owner.GetName()))
}

// judgeBudget reports whether the PodDisruptionBudget allows an eviction and, if not, why a drain has to wait.
func judgeBudget(s *section, b *policyv1.PodDisruptionBudget, look string) {
	text := fmt.Sprintf("%s: %d of %d pods can be evicted now",
		b.Name, b.Status.DisruptionsAllowed, b.Status.ExpectedPods)
	switch held := b.Annotations[v1alpha1.AnnotationEvictionsHeld]; {
	case b.Status.DisruptionsAllowed > 0 || b.Status.DesiredHealthy == 0:
		s.addOK("budget", text)
	case held != "":
		s.addWarning(CodeNoEviction, "budget", text+"; "+held, look)
	default:
		s.addWarning(CodeNoEviction, "budget",
			fmt.Sprintf("%s; %d are ready, and %d must stay ready",
				text, b.Status.CurrentHealthy, b.Status.DesiredHealthy), look)
	}
}
