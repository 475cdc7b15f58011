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

// resources checks the groups and instances of a namespace; a name limits it to one.
func (ch *Checker) resources(ctx context.Context, server Server, namespace, name string) []Row {
	where := &section{group: "Groups and instances"}
	var groups v1alpha1.SQLServerAvailabilityGroupList
	if err := ch.Client.List(ctx, &groups, client.InNamespace(namespace)); err != nil {
		if !manifests.NoSuchKind(err) {
			where.unseen("availability groups", err)
		}
	}

	var instances v1alpha1.SQLServerInstanceList
	if err := ch.Client.List(ctx, &instances, client.InNamespace(namespace)); err != nil {
		if !manifests.NoSuchKind(err) {
			where.unseen("instances", err)
		}
	}

	declared := &section{group: where.group}
	var databases v1alpha1.SQLServerDatabaseList
	if err := ch.Client.List(ctx, &databases, client.InNamespace(namespace)); err != nil &&
		!manifests.NoSuchKind(err) &&
		len(groups.Items)+len(instances.Items) > 0 {
		declared.note(CodeUnseen, "declared databases", "cannot be checked: "+err.Error(), "")
	}

	var logins v1alpha1.SQLServerLoginList
	if err := ch.Client.List(ctx, &logins, client.InNamespace(namespace)); err != nil &&
		!manifests.NoSuchKind(err) &&
		len(groups.Items)+len(instances.Items) > 0 {
		declared.note(CodeUnseen, "declared logins", "cannot be checked: "+err.Error(), "")
	}

	operators, operatorsErr := installation.Find(ctx, ch.Client)
	alerts := &alertRules{
		client:       ch.Client,
		self:         ch.Self,
		operators:    operators,
		operatorsErr: operatorsErr,
		answers:      map[string]error{},
	}

	rows := slices.Concat(where.rows, declared.rows)
	found := false
	for i := range groups.Items {
		g := &groups.Items[i]
		if name != "" && g.Name != name {
			continue
		}

		found = true
		s := &section{group: "Availability group " + g.Namespace + "/" + g.Name}
		ch.watched(s, g.Namespace, operators, operatorsErr)
		judgeGroup(s, g, ch.Self, databases.Items, logins.Items)
		ch.authority(ctx, s, server, g)
		names := g.ReplicaNames()
		ch.common(ctx, s, server, g, &g.Spec.ServerSpec, names, databases.Items)
		judgeSingleReplica(s, g, ch.of(g))
		judgeEdition(s, g.Spec.Edition, g.Status.Version, true, ch.Self)
		judgeWaste(s, g, ch.Self)
		ch.backups(ctx, s, backups.OfServer(g))
		judgeNewDatabases(s, g, databases.Items, server.Date)
		alerts.judge(ctx, s, g.Namespace)
		judgePullSecret(s, g, operators, ch.Self)
		ch.directory(ctx, s, g)
		rows = append(rows, s.rows...)
	}

	for i := range instances.Items {
		in := &instances.Items[i]
		if in.Name != name && (name != "" || in.IsRestoreTest()) {
			continue
		}

		found = true
		s := &section{group: "Instance " + in.Namespace + "/" + in.Name}
		ch.watched(s, in.Namespace, operators, operatorsErr)
		judgeInstance(s, in, ch.Self, databases.Items, logins.Items)
		ch.common(ctx, s, server, in, &in.Spec.ServerSpec, []string{in.ReplicaName()}, databases.Items)
		judgeEdition(s, in.Spec.Edition, in.Status.Version, false, ch.Self)
		judgeWaste(s, in, ch.Self)
		ch.backups(ctx, s, backups.OfServer(in))
		judgeNewDatabases(s, in, databases.Items, server.Date)
		alerts.judge(ctx, s, in.Namespace)
		judgePullSecret(s, in, operators, ch.Self)
		ch.directory(ctx, s, in)
		rows = append(rows, s.rows...)
	}

	switch {
	case found || len(where.rows) > 0:
	case name != "":
		where.fail(CodeVerdict, name, "there is no availability group or instance of that name in namespace "+namespace,
			ch.Self.Command("status")+" lists all groups and instances")
		rows = append(rows, where.rows...)
	default:
		in := "namespace " + namespace
		if namespace == "" {
			in = "any namespace"
		}

		where.ok(rowNone, "there is no group or instance in "+in)
		rows = append(rows, where.rows...)
	}

	return rows
}

func (ch *Checker) watched(s *section, namespace string, operators []installation.Installation, err error) {
	if err != nil ||
		slices.ContainsFunc(operators, func(i installation.Installation) bool { return i.Watches(namespace) }) {
		return
	}

	s.fail(CodeUnwatched, "operator", "no operator watches namespace "+namespace,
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
		s.fail(CodeVerdict, "verdict", verdict, look)
	case "":
		s.warn(CodeVerdict, "verdict", "the operator has not processed it yet", look)
	default:
		s.warn(CodeVerdict, "verdict", verdict, look)
	}

	if g.Status.ObservedGeneration > 0 && g.Status.ObservedGeneration < g.Generation {
		s.warn(CodeVerdict, "spec", "the operator has not processed the latest change yet", look)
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
		s.ok("failover", strings.Join(targets, ", ")+" can take over without data loss")
	default:
		text := "no replica can take over without data loss"
		if len(refusals) > 0 {
			text += ": " + strings.Join(refusals, "; ")
		}

		s.warn(CodeNotSafe, "failover", text, self.Command("failover", g.Name, "--dry-run"))
	}

	judgeProblems(s, problems, self)
	s.ok("address", fmt.Sprintf("applications connect to %s.%s.svc, not to %s", g.ListenerName(), g.Namespace, g.Name))
	deprecatedWriters(s, g.ManagedFields)
}

// judgeRunning reports the verdict of a server whose phase is good. The phase does not cover free space.
func judgeRunning(s *section, verdict string, conditions []metav1.Condition, look string) {
	if c := meta.FindStatusCondition(conditions, v1alpha1.ConditionReady); c != nil &&
		c.Reason == v1alpha1.ReasonVolumeFull {
		s.warn(reasons.Code(c.Reason), "verdict", c.Message, look)
		return
	}

	s.ok("verdict", verdict)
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
		s.fail(CodeVerdict, "verdict", verdict, look)
	default:
		s.warn(CodeVerdict, "verdict", verdict, look)
	}

	judgeProblems(s, problems, self)
	s.ok("address",
		fmt.Sprintf("applications connect to %s.%s.svc, not to %s", in.ServiceName(), in.Namespace, in.Name))

	if c := meta.FindStatusCondition(in.Status.Conditions, v1alpha1.ConditionMoveReady); !in.Spec.NodeLoss.Moves() {
		s.ok("node loss",
			"Wait: if its node is lost, the instance stays down until you act. "+
				"To move it then, set spec.nodeLoss.action to Move")
	} else if c != nil && c.Status == metav1.ConditionTrue {
		s.ok("node loss", c.Message)
	}

	if c := meta.FindStatusCondition(in.Status.Conditions, v1alpha1.ConditionRollingChange); c != nil &&
		c.Reason == v1alpha1.ReasonRestartScheduled {
		s.ok("restart window", c.Message)
	}

	deprecatedWriters(s, in.ManagedFields)
}

// deprecatedWriters reports the field managers that write another API version than the current one.
func deprecatedWriters(s *section, fields []metav1.ManagedFieldsEntry) {
	present := v1alpha1.GroupVersion.String()
	var who []string
	for _, f := range fields {
		if f.APIVersion != present && strings.HasPrefix(f.APIVersion, v1alpha1.Group+"/") {
			who = append(who, fmt.Sprintf("%s (%s)", f.Manager, f.APIVersion))
		}
	}

	if len(who) > 0 {
		s.warn(CodeDeprecatedAPI, "API version",
			"written in a version other than "+present+" by "+strings.Join(who, ", "), "change the apiVersion there")
	}
}

// authority checks the group's Lease, which records the replica that may accept writes.
func (ch *Checker) authority(ctx context.Context, s *section, server Server, g *v1alpha1.SQLServerAvailabilityGroup) {
	if !g.Status.InitializationComplete {
		return
	}

	name := v1alpha1.LeaseName(g.Name)
	var l coordinationv1.Lease

	err := ch.Client.Get(ctx, client.ObjectKey{Namespace: g.Namespace, Name: name}, &l)
	switch {
	case apierrors.IsNotFound(err):
		s.fail(CodeNoLease, "Lease", name+" does not exist: the write lease cannot be renewed",
			ch.of(g).Command("logs", g.Name))

		return
	case err != nil:
		s.unseen("Lease", err)
		return
	}

	judgeLease(s, &l, g, server.Date, ch.of(g))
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
		s.fail(CodeNoLease, "Lease", why, "the operator recreates it; see "+self.Command("logs", g.Name))
		return
	}

	limit := g.Spec.AutomaticFailover.Timing.Effective().D()

	written, ok := cluster.LastWritten(l.ManagedFields)
	age := now.Sub(written).Round(time.Second)
	switch {
	case a.Holder.Zero():
		s.fail(CodeNotRenewed, "Lease", "it has no holder: writes are down", self.Command("status", g.Name))
	case ok && !now.IsZero() && age > limit:
		s.fail(
			CodeNotRenewed,
			"Lease",
			fmt.Sprintf("%s has not renewed it for %s", a.Holder.Replica, humanize.Age(age)),
			self.Command("status", g.Name),
		)
	default:
		s.ok("Lease", fmt.Sprintf("held by %s, epoch %d", a.Holder.Replica, a.Epoch))
	}

	if a.NoWriteLease {
		s.warn(CodeNoWriteLease, "write lease",
			"SQL Server has none for this group (Msg 47116): a primary that does not respond must be proven stopped "+
				"before a failover", self.Name+" explain "+CodeNoWriteLease)
	} else {
		s.ok("write lease", fmt.Sprintf("in use; a primary that does not respond stops accepting writes within %s",
			humanize.Duration(limit)))
	}
}

// common runs the checks that groups and instances share: Secrets, volumes and pods.
func (ch *Checker) common(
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

	ch.secrets(ctx, s, owner, spec, replicas, ch.masterKeys(s, owner, databases), now)
	ch.volumes(ctx, s, owner, claimNames(owner, spec, replicas))
	pods := ch.pods(ctx, s, owner, replicas)
	judgeMemory(s, spec, pods, ch.of(owner).Command("resize", owner.GetName()))
	judgeImage(s, spec.Image, ch.Self)

	if len(replicas) > 1 {
		ch.budget(ctx, s, owner)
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

func (ch *Checker) volumes(ctx context.Context, s *section, owner client.Object, wanted []string) {
	var claims corev1.PersistentVolumeClaimList
	if err := ch.Client.List(ctx, &claims, client.InNamespace(owner.GetNamespace()), client.MatchingLabels{
		v1alpha1.LabelInstance:  owner.GetName(),
		v1alpha1.LabelManagedBy: v1alpha1.ManagedBy,
	}); err != nil {
		s.unseen("volumes", err)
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
			s.warn(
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
		s.warn(
			CodeVolume,
			"volumes",
			fmt.Sprintf("%d of %d PVCs exist", bound, len(wanted)),
			ch.of(owner).Command("status", owner.GetName()),
		)
	}

	var stuck, grow []string
	for name := range classes {
		var sc storagev1.StorageClass
		if err := ch.Client.Get(ctx, client.ObjectKey{Name: name}, &sc); err != nil {
			s.unseen("class "+name, err)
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
		s.warn(CodeVolume, "growth", "volumes of class "+strings.Join(stuck, ", ")+" cannot be expanded",
			"watch the free space; to grow later, create a new group or instance with another class")
	}

	if len(grow) > 0 {
		s.ok("growth", fmt.Sprintf("%d bound volumes; class %s can be expanded", bound, strings.Join(grow, ", ")))
	}
}

// pods judges the pods of a group or an instance, and returns them.
func (ch *Checker) pods(ctx context.Context, s *section, owner client.Object, replicas []string) []corev1.Pod {
	var pods corev1.PodList
	if err := ch.Client.List(ctx, &pods, client.InNamespace(owner.GetNamespace()), client.MatchingLabels{
		v1alpha1.LabelInstance:  owner.GetName(),
		v1alpha1.LabelManagedBy: v1alpha1.ManagedBy,
	}); err != nil {
		s.unseen("pods", err)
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
			s.warn(CodeNotReady, "pod "+p.Name, why, self.Kubectl("-n %s describe pod %s", p.Namespace, p.Name))
		}

		if p.Spec.NodeName != "" {
			onNode[p.Spec.NodeName] = append(onNode[p.Spec.NodeName], p.Name)
		}
	}

	text := fmt.Sprintf("%d of %d ready", ready, len(replicas))
	if ready < len(replicas) {
		s.warn(CodeNotReady, "replicas", text, "")
	} else {
		s.ok("replicas", text)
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
		s.warn(CodeSpread, "spread", strings.Join(shared, "; "),
			"the loss of one node stops all of them; add nodes or relax affinity")
	case len(onNode) < len(replicas):
		s.note(CodeUnseen, "spread",
			fmt.Sprintf("unknown: only %d of %d replicas have a node", len(onNode), len(replicas)), "")
	default:
		s.ok("spread", fmt.Sprintf("%d replicas on %d nodes", len(pods), len(onNode)))
	}
}

func (ch *Checker) budget(ctx context.Context, s *section, owner client.Object) {
	var list policyv1.PodDisruptionBudgetList
	if err := ch.Client.List(ctx, &list, client.InNamespace(owner.GetNamespace()), client.MatchingLabels{
		v1alpha1.LabelInstance: owner.GetName(),
	}); err != nil {
		s.unseen("budget", err)
		return
	}

	if len(list.Items) == 0 {
		s.warn(CodeBudget, "budget", "there is no PodDisruptionBudget", "see the operator's logs")
		return
	}

	judgeBudget(s, &list.Items[0], ch.of(owner).Command("status", owner.GetName()))
}

// judgeBudget reports whether the PodDisruptionBudget allows an eviction and, if not, why a drain has to wait.
func judgeBudget(s *section, b *policyv1.PodDisruptionBudget, look string) {
	text := fmt.Sprintf("%s: %d of %d pods can be evicted now",
		b.Name, b.Status.DisruptionsAllowed, b.Status.ExpectedPods)
	switch held := b.Annotations[v1alpha1.AnnotationEvictionsHeld]; {
	case b.Status.DisruptionsAllowed > 0 || b.Status.DesiredHealthy == 0:
		s.ok("budget", text)
	case held != "":
		s.warn(CodeNoEviction, "budget", text+"; "+held, look)
	default:
		s.warn(CodeNoEviction, "budget",
			fmt.Sprintf("%s; %d are ready, and %d must stay ready",
				text, b.Status.CurrentHealthy, b.Status.DesiredHealthy), look)
	}
}
