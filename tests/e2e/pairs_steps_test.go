package e2e

import (
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/windows"
)

const (
	pairPatience = 4 * time.Minute
	// The longest times without a commit: for a switchover, and for the restart of a server that commits need.
	switchoverGap, restartGap = 30 * time.Second, 90 * time.Second

	oneRow = "INSERT dbo.t VALUES (1)"
)

// pairScene is a group at rest with a writer. Its steps return it, so that they can be chained.
type pairScene struct {
	changeScene
	t          *testing.T
	fill       func(string) string
	longestGap time.Duration
}

func (e *env) pairScene(t *testing.T, group string, replicas int) *pairScene {
	t.Helper()
	e.plugin(t, pairPatience, "scale", group, "-n", namespace, "--replicas", strconv.Itoa(replicas), "--yes",
		"--confirm", group).must(t, 0)

	if e.waitGroup(t, group, "at rest", pairPatience, settledWith(replicas)).Status.PrimaryReplica == group+"-2" {
		e.plugin(t, pairPatience, "failover", group, "-n", namespace, "--to", group+"-0", "--yes").must(t, 0)
		e.waitGroup(t, group, "at rest again", pairPatience, settledWith(replicas))
	}

	p := &pairScene{t: t, longestGap: switchoverGap}

	p.scene = e.scene(t, topology{group: group, secondaries: replicas - 1}, false, false)
	p.pods = map[string]string{}
	for name := range p.node {
		p.pods[name] = e.podUID(t, name)
	}

	p.fill = strings.NewReplacer(
		"{g}", group, "{p}", p.primary, "{s}", p.secondaries[0], "{m}", p.otherMemory(t),
	).Replace

	return p
}

// settledWith holds if no change is left, and each secondary can take over.
func settledWith(replicas int) func(*v1alpha1.SQLServerAvailabilityGroup) bool {
	return func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		s := g.Status

		return healthy(g) &&
			len(s.ReplicaStatuses) == replicas &&
			s.SafeTargets == strconv.Itoa(replicas-1) &&
			server.Of(g).PendingRequest() == nil &&
			s.CommitRule != nil &&
			s.CommitRule.K == 1 &&
			len(s.CommitRule.Set) == replicas &&
			!meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionRollingChange)
	}
}

func (p *pairScene) command(line string, more ...string) result {
	p.t.Helper()

	args := slices.Concat(strings.Fields(p.fill(line)), more, []string{
		"-n",
		namespace,
		"--yes",
		"--timeout",
		pairPatience.String(),
	})
	r := p.e.plugin(p.t, pairPatience+time.Minute, args...)

	if r.code == 0 &&
		strings.Contains(strings.Join(strings.Fields(r.stdout+r.stderr), " "), "writes stop until enough are back") {
		p.longestGap = restartGap
	}

	return r
}

func (p *pairScene) does(line string, more ...string) *pairScene {
	p.t.Helper()
	p.command(line, more...).must(p.t, 0)

	return p
}

// tries runs a command that ends or is refused, depending on how far the first change is.
func (p *pairScene) tries(line string) *pairScene {
	p.t.Helper()

	if r := p.command(line); r.code != 0 {
		p.refused(r)
	}

	return p
}

func (p *pairScene) refuses(line, why string) *pairScene {
	p.t.Helper()
	p.refused(p.command(line), why)

	return p
}

func (p *pairScene) refused(r result, why ...string) {
	p.t.Helper()

	code := exit.Refused
	if r.code == int(exit.Conflict) {
		code = exit.Conflict
	}

	r.must(p.t, int(code)).tells(p.t, code, append(why, "error:", "hint:")...)
}

func (p *pairScene) edits(patch string) *pairScene {
	p.t.Helper()
	p.e.kubectl(p.t, "-n", namespace, "patch", "sqlag", p.group, "--type=json", "-p", p.fill(patch)).must(p.t, 0)

	return p
}

func (p *pairScene) annotates(changes ...string) *pairScene {
	p.t.Helper()
	p.e.kubectl(p.t, strings.Fields(
		p.fill("-n "+namespace+" annotate sqlag {g} --overwrite "+strings.Join(changes, " ")),
	)...).must(p.t, 0)

	return p
}

func (p *pairScene) until(what string, ok func(*v1alpha1.SQLServerAvailabilityGroup) bool) *pairScene {
	p.t.Helper()
	p.e.waitGroup(p.t, p.group, p.fill(what), pairPatience, ok)

	return p
}

// waits returns when the status gives this reason for a rollout or a removal that waits.
func (p *pairScene) waits(why string) *pairScene {
	p.t.Helper()

	return p.until("waiting with: "+why, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return strings.Contains(
			shownCondition(g.Status.Conditions, v1alpha1.ConditionRollingChange).Message, p.fill(why),
		)
	})
}

func (p *pairScene) writes() *pairScene {
	p.t.Helper()
	p.client.waitCount(p.t, 20, p.longestGap)

	return p
}

func (p *pairScene) stopping(replica string) *pairScene {
	p.t.Helper()

	return p.until("stopping "+replica, func(*v1alpha1.SQLServerAvailabilityGroup) bool {
		var pod corev1.Pod
		err := p.e.client.Get(p.t.Context(), client.ObjectKey{Namespace: namespace, Name: p.fill(replica)}, &pod)

		return err == nil && (pod.DeletionTimestamp != nil || string(pod.UID) != p.pods[pod.Name])
	})
}

func (p *pairScene) replaced(replica string) *pairScene {
	p.t.Helper()

	return p.until("with a new pod of "+replica, func(*v1alpha1.SQLServerAvailabilityGroup) bool {
		uid := p.e.podUID(p.t, p.fill(replica))
		return uid != "" && uid != p.pods[p.fill(replica)]
	})
}

// paused checks that a pause has halted the rollout after the secondary, and that the group takes writes.
func (p *pairScene) paused() *pairScene {
	p.t.Helper()
	p.until("paused", func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return g.Status.Phase == v1alpha1.PhasePaused
	}).
		replaced("{s}").
		writes()

	if p.e.podUID(p.t, p.primary) != p.pods[p.primary] {
		p.t.Error("the rollout has continued during the pause")
	}

	return p
}

// crash kills the primary's SQL Server, and returns when there is a primary again.
func (p *pairScene) crash() *pairScene {
	p.t.Helper()
	p.longestGap = restartGap
	p.signal(p.t, p.primary, "KILL")

	return p.until("failed over", func(*v1alpha1.SQLServerAvailabilityGroup) bool { return p.granted(p.t) }).writes()
}

// script returns a file that creates the table dbo.t, and then runs a batch.
func (p *pairScene) script(batch string) string {
	return scriptFile(p.t, "init.sql", "CREATE TABLE dbo.t (n int)\nGO\n"+batch+"\n")
}

// startScript adds a database whose init script runs until its table has a row.
func (p *pairScene) startScript(name string) *pairScene {
	p.t.Helper()
	p.does("database add {g} "+name+" --wait=false --init",
		p.script("WHILE NOT EXISTS (SELECT 1 FROM dbo.t) WAITFOR DELAY '00:00:01'"))

	return p.database(name, v1alpha1.ReasonInitializing, "running init script 1 of 1")
}

func (p *pairScene) database(name string, says ...string) *pairScene {
	p.t.Helper()
	firstDay{env: p.e, name: p.group}.says(p.t, name, says...)

	return p
}

// initialized checks that a database becomes ready with one row. It asks again, because a rollout can
// move the primary meanwhile.
func (p *pairScene) initialized(name string) *pairScene {
	p.t.Helper()
	p.database(name, v1alpha1.ReasonAsExpected)
	eventually(p.t, "one row in "+name, 2*time.Second, time.Minute, func() bool {
		r := p.e.plugin(
			p.t, time.Minute, "sql", p.group, "-n", namespace, "-d", name, "-o", "csv", "-Q", "SELECT n FROM dbo.t",
		)

		return slices.Equal(strings.Fields(r.stdout), []string{"n", "1"})
	})

	return p
}

// duringImport holds up the upload of a backup for a change, and checks that the import ends.
func (p *pairScene) duringImport(name string, change func()) {
	p.t.Helper()
	m, link := &mover{env: p.e, server: p.group, old: windows.Start(p.t, windows.Options{})}, p.e.link(p.t, 24<<20)
	cut := sync.OnceFunc(func() { link.resume(true) })
	defer cut()
	run := m.start(p.t,
		append([]string{"database", "import", p.group, "-n", namespace, m.large(name, 96<<20)}, link.flags...)...)
	link.await(p.t, run)
	change()
	cut()
	// The check also tells the instance manager of the upload, so a new primary must get one.
	run.wait(p.t).tells(p.t, 0, "checking the files on "+m.group(p.t, p.group).Status.PrimaryReplica)

	if rows := m.query(p.t, p.group, name, "SELECT v FROM dbo.t"); !slices.Equal(rows, []string{"7"}) {
		p.t.Errorf("%s has the rows %v", name, rows)
	}
}
