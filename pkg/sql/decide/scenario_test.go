package decide

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The scenario language. Every file tells one story; `go test ./pkg/sql/decide -rewrite`
// rewrites what was done, and a person reads the difference.
//
//	ag replicas=3 [witness] [async] [k=N] [auto=false] [none] [nolease] [alone] [oldquorum] [resolves] [flat] [stays] [hidden] [tail] [held] [old] [proxied]
//	kill R [down=20s|forever]      the container ends and restarts
//	delete R [forever]             the pod vanishes; a new one comes after its end is proven
//	terminate R                    the pod gets a deletion timestamp
//	cordon R / uncordon R          its node is being drained, or no longer
//	stays                          why the primary does not leave such a node
//	reboot R                       its node comes back with another boot ID
//	return R                       what was down for ever starts after all
//	freeze R / thaw R              sqlservr stands still, its manager runs
//	silence R / unsilence R        no packet in or out of its node
//	cut A B / join A B             one link; api and controller are names too
//	api down|up
//	sql R offline|reseat|failover|force|broken|left|deaf|k=N|db=SUSPECT|seq=1|drop=R
//	pvc R                          its volume is swapped for a blank one
//	async R                        it is made asynchronous
//	wake                           a hibernation ends
//	fence R / unfence R
//	version 17 R… [seen]           the major version of these servers; seen: and of the last primary in the status
//	timing R 60s                   its manager started when the write lease was that long
//	writelease R                   what is left of its write lease
//	latch R [20s]                  SET (ROLE = SECONDARY) answers 41104 for so long, or until both endpoints restart
//	seed R goes|stands|ends        a database is being copied to it, and whether that goes on
//	refuse on|off                  every FAILOVER answers 41142
//	slow 20s [late]                how long a promotion takes; late: FAILOVER is not answered in time
//	slow 20s pending [redo]        the server shows that it is under way; redo: and how far it is
//	audit STATE R…                 the state of a second database there; with RECOVERY_PENDING, FAILOVER is refused
//	pages R [DB…]                  its databases with damaged pages
//	outside R [DB…]                its databases outside the group
//	verdict                        what the status says about writes
//	lease delete|old|foreign|keep|restore|uncounted
//	request failover [target=R] [expect=R] [seq=N] [id=x] [loss] [max=N] [without=DB+DB]
//	policy allowloss=30s|maxlag=5s|reseed=true|preferred=R+R|paused=true|threshold=10s|hold=60s|lease=60s|crashdelay=60s
//	controller restart|down|up|forget|direct|standby|acts|doubts|leads
//	run 60s [quiet]
//	show | readiness | explain | memory | history | succession
func TestScenarios(t *testing.T) {
	t.Parallel()
	datadriven.Walk(t, "testdata/scenarios", func(t *testing.T, path string) {
		t.Parallel()
		w := newWorld(3)
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			out := w.command(t, d)
			for _, v := range w.violations {
				out += "VIOLATION " + v + "\n"
				t.Errorf("%s: %s: %s", path, d.Pos, v)
			}

			w.violations = nil

			if out == "" {
				return "ok\n"
			}

			return out
		})
	})
}

// first is the first argument without a value: the replica a command speaks of.
func positionalArgument(d *datadriven.TestData, i int) string {
	n := 0
	for _, a := range d.CmdArgs {
		if len(a.Vals) == 0 {
			if n == i {
				return a.Key
			}

			n++
		}
	}

	return ""
}

func value(d *datadriven.TestData, key string) (string, bool) {
	for _, a := range d.CmdArgs {
		if a.Key == key && len(a.Vals) > 0 {
			return a.Vals[0], true
		}
	}

	return "", false
}

func has(d *datadriven.TestData, key string) bool {
	for _, a := range d.CmdArgs {
		if a.Key == key {
			return true
		}
	}

	return false
}

func duration(t *testing.T, text string) time.Duration {
	t.Helper()

	v, err := time.ParseDuration(text)
	if err != nil {
		t.Fatalf("duration %q: %v", text, err)
	}

	return v
}

func (w *world) command(t *testing.T, d *datadriven.TestData) string {
	t.Helper()

	s := w.find(positionalArgument(d, 0))
	switch d.Cmd {
	case "ag":
		*w = *w.newScenarioWorld(t, d)
		return w.table()
	case "kill":
		down := 20 * time.Second
		if v, ok := value(d, "down"); ok && v == "forever" {
			down = -1
		} else if ok {
			down = duration(t, v)
		}

		w.kill(s, down)
	case "delete":
		w.kill(s, 20*time.Second)
		s.gone = true
		s.terminated = ""

		s.terminating = false
		s.label = ag.RoleUnknown
		if has(d, "forever") {
			s.downUntil = -1
		}
	case "return":
		s.downUntil = w.now
	case "unlabel":
		s.label = ag.RoleUnknown
	case "terminate":
		s.terminating = true
	case "evict":
		s.terminating = true
		s.endedBy = "a descheduler evicted it"
	case "cordon", "uncordon":
		s.draining = d.Cmd == "cordon"
	case "stays":
		in, _ := w.input()
		return cmp.Or(Decide(in).PrimaryStays, "nothing keeps it") + "\n"
	case "reboot":
		s.boot++
		for _, o := range append([]string{"api", "controller"}, w.names()...) {
			w.cuts[link(s.name, o)] = false
		}

		w.kill(s, 15*time.Second)
		s.terminated = ""
	case "freeze", "thaw":
		s.frozen = d.Cmd == "freeze"
	case "silence", "unsilence":
		for _, o := range append([]string{"api", "controller"}, w.names()...) {
			w.cuts[link(s.name, o)] = d.Cmd == "silence"
		}
	case "cut", "join":
		w.cuts[link(positionalArgument(d, 0), positionalArgument(d, 1))] = d.Cmd == "cut"
	case "api":
		w.apiOff = positionalArgument(d, 0) == "down"
	case "sql":
		w.runManualStatement(t, s, d)
	case "version":
		for _, a := range d.CmdArgs[1:] {
			if a.Key == "seen" {
				w.policy.PrimaryVersion = positionalArgument(d, 0)
			} else {
				w.find(a.Key).version = positionalArgument(d, 0)
			}
		}
	case "pvc":
		s.pvc += "-blank"
		s.cfg = config{}
		s.log = nil
		s.disk = s.mgr.Persisted
		s.disk.Epoch = 0
		s.disk.CommitRuleNumber = 0
		s.disk.Seal = nil
	case "fence", "unfence":
		s.fenced = d.Cmd == "fence"
	case "async":
		s.mode = ag.ModeAsynchronous
	case "wake":
		w.policy.Paused = false
		w.policy.WokenAt = epochStart.Add(w.now)
	case "timing":
		s.mgr.Timing.WriteLease = duration(t, positionalArgument(d, 1))
	case "latch":
		s.latched = true
		s.latchedTill = 0
		if v := positionalArgument(d, 1); v != "" {
			s.latchedTill = w.now + duration(t, v)
		}
	case "seed":
		s.seeding = positionalArgument(d, 1)
		if s.seeding == "ends" {
			s.seeding = ""
		}
	case "refuse":
		w.refuseAll = positionalArgument(d, 0) == "on"
	case "slow":
		w.slow, w.lateAnswers = duration(t, positionalArgument(d, 0)), positionalArgument(d, 1) == "late"
		w.showsPending, w.showsRedo = has(d, "pending"), has(d, "redo")
	case "audit":
		for _, a := range d.CmdArgs[1:] {
			w.find(a.Key).audit = ag.DatabaseState(positionalArgument(d, 0))
		}
	case "pages":
		s.badPages = nil
		for _, a := range d.CmdArgs[1:] {
			s.badPages = append(s.badPages, ag.DamagedDatabase{Name: a.Key, Pages: 1})
		}
	case "outside":
		s.outside = nil
		for _, a := range d.CmdArgs[1:] {
			s.outside = append(s.outside, a.Key)
		}
	case "verdict":
		in, _ := w.input()
		x := Pass{
			Now:       in.Now,
			Policy:    in.Policy,
			Snapshot:  in.Snapshot,
			Decision:  Decide(in),
			Authority: in.Authority,
			Memory:    in.Memory,
		}.Writes()

		return string(x.State) + ": " + x.Why + "\n"
	case "writes":
		w.writes = positionalArgument(d, 0) == "on"
	case "labels":
		w.labelsOff = positionalArgument(d, 0) == "denied"
	case "lease":
		w.damageLease(positionalArgument(d, 0))
	case "request":
		w.sendRequest(t, d)
	case "policy":
		w.change(t, d)
	case "controller":
		w.controller(positionalArgument(d, 0))
	case "run":
		return w.runText(duration(t, positionalArgument(d, 0)), has(d, "quiet"))
	case "writelease":
		return (s.leaseEnd - w.now).String() + "\n"
	case "show":
		return w.table()
	case "readiness", "explain":
		in, ok := w.input()
		if !ok {
			return "the controller cannot read the Lease\n"
		}

		if d.Cmd == "readiness" {
			return ExplainReadiness(Decide(in))
		}

		return Explain(Decide(in))
	case "succession":
		return w.succession()
	case "history":
		return w.history()
	default:
		t.Fatalf("%s: unknown command %s", d.Pos, d.Cmd)
	}

	return ""
}

func (w *world) names() []string {
	var out []string
	for _, s := range w.servers {
		out = append(out, s.name)
	}

	return out
}

func (w *world) newScenarioWorld(t *testing.T, d *datadriven.TestData) *world {
	t.Helper()

	n := 3
	if v, ok := value(d, "replicas"); ok {
		n, _ = strconv.Atoi(v)
	}

	var opts []func(*world)
	if has(d, "witness") {
		opts = append(opts, withWitness)
	}

	if has(d, "async") {
		opts = append(opts, withAsync)
	}

	opts = append(opts, func(w *world) {
		if v, ok := value(d, "k"); ok {
			k, _ := strconv.Atoi(v)
			w.policy.ExplicitRequiredSecondaries = int32(k)
		}

		if v, ok := value(d, "manual"); ok {
			for _, s := range w.servers {
				s.auto = s.auto && s.name != v
			}
		}

		w.policy.IsClusterTypeExternal = !has(d, "none")
		w.noLease = has(d, "nolease")
		w.promoteAlone = has(d, "alone")
		w.oldQuorum = has(d, "oldquorum")
		w.resolvesAlone = has(d, "resolves")
		w.flat = has(d, "flat")
		w.oldManagers, w.proxied = has(d, "old"), has(d, "proxied")

		w.named, w.showsOffline = has(d, "named"), has(d, "showsoffline")
		w.stays, w.hidden, w.tail, w.held = has(d, "stays"), has(d, "hidden"), has(d, "tail"), has(d, "held")
		if v, ok := value(d, "auto"); ok {
			w.policy.AutoFailover = v == "true"
		}
	})

	return newWorld(n, opts...)
}

func (w *world) runManualStatement(t *testing.T, s *server, d *datadriven.TestData) {
	t.Helper()

	switch what := positionalArgument(d, 1); what {
	case "offline":
		w.offline(s)
	case "reseat":
		s.role = ag.RoleSecondary
	case "failover", "force":
		if what == "force" {
			for _, o := range w.servers {
				o.suspend = o != s
			}
		}

		s.leaseEnd = w.now + w.policy.Timing.WriteLease
		s.role = ag.RoleResolving
		s.becoming = w.now + beat
	case "primary":
		s.role = ag.RolePrimary
		s.leaseEnd = w.now + w.policy.Timing.WriteLease
	case "broken":
		s.broken = true
	case "left":
		s.leftBehind = true
	case "deaf":
		s.deaf = true
	case "resume":
		for _, o := range w.servers {
			o.suspend = false
		}
	}

	if v, ok := value(d, "k"); ok {
		k, _ := strconv.Atoi(v)
		s.cfg.k = int32(k)
	}

	if v, ok := value(d, "db"); ok {
		s.dbState = ag.DatabaseState(v)
		s.damaged = s.role != ag.RolePrimary
	}

	if v, ok := value(d, "drop"); ok {
		s.cfg.synced = withoutName(s.cfg.synced, v)
		s.cfg.seq++
	}

	if v, ok := value(d, "seq"); ok {
		n, _ := strconv.ParseInt(v, 10, 64)
		s.cfg.seq += n
	}
}

// damageLease does to the Lease what a hand or a restored etcd does.
func (w *world) damageLease(how string) {
	switch how {
	case "delete":
		w.lease = ag.Authority{}
		return
	case "old":
		w.lease.Epoch--
		w.lease.CommitRule.Number--
	case "foreign":
		w.lease.AGUID = "another"
	case "keep":
		w.kept = w.lease.Clone()
		return
	case "restore":
		w.lease = w.kept.Clone()
	case "uncounted":
		w.lease.ChangeCount = 0 // written by a release that did not count
	}

	w.bumpLeaseVersion()
}

func (w *world) sendRequest(t *testing.T, d *datadriven.TestData) {
	t.Helper()

	q := &ag.Request{ID: "r1", Kind: positionalArgument(d, 0), By: "alice"}
	if v, ok := value(d, "id"); ok {
		q.ID = v
	}

	q.Target, _ = value(d, "target")

	q.ExpectedPrimary, _ = value(d, "expect")
	q.AllowDataLoss = has(d, "loss")
	if v, ok := value(d, "max"); ok {
		q.MaxLossSeconds, _ = strconv.Atoi(v)
	}

	if v, ok := value(d, "seq"); ok {
		q.ExpectedSequence, _ = strconv.ParseInt(v, 10, 64)
	}

	if v, ok := value(d, "without"); ok {
		q.Without = strings.Split(v, "+")
	}

	w.request = q
}

func (w *world) change(t *testing.T, d *datadriven.TestData) {
	t.Helper()

	for _, a := range d.CmdArgs {
		v := ""
		if len(a.Vals) > 0 {
			v = a.Vals[0]
		}

		switch a.Key {
		case "allowloss":
			w.policy.AllowDataLoss, w.policy.ForceAfter = true, duration(t, v)
		case "maxlag":
			w.policy.MaxLag = duration(t, v)
		case "preferred":
			w.policy.PreferredPrimaries = strings.Split(v, "+")
		case "paused":
			w.policy.Paused = v == "true"
		case "threshold":
			w.policy.FailoverThreshold = duration(t, v)
		case "hold":
			w.policy.FailsafeHoldOff = duration(t, v)
		case "lease":
			w.policy.Timing.WriteLease = duration(t, v)
		case "crashdelay":
			w.policy.CrashLoopDelay = duration(t, v)
		case "stability":
			w.policy.StabilityWindow = duration(t, v)
		case "reseed":
			w.policy.AllowReseed = v == "true"
		case "required":
			w.policy.DurabilityIsRequired = v == "true"
		default:
			t.Fatalf("unknown policy %s", a.Key)
		}
	}
}

func (w *world) controller(what string) {
	switch what {
	case "restart":
		w.watch = ag.Watch{}
		w.ctlSince = w.now
	case "forget":
		w.watch = ag.Watch{}
		w.ctlSince = w.now
		w.memory = ag.Memory{}
	case "down", "up":
		w.ctlUp = what == "up"
		w.watch = ag.Watch{}
		w.ctlSince = w.now
	case "standby", "acts":
		// The acting one is gone; another one has read the Lease since it was last renewed.
		w.standby = what == "standby"
		w.observer = "controller/2"
	case "doubts", "leads":
		w.inDoubt = what == "doubts"
	case "direct":
		w.observer = "direct/laptop"
		w.watch = ag.Watch{}
		w.ctlSince = w.now
	case "incluster":
		w.observer = "controller/1"
		w.watch = ag.Watch{}
		w.ctlSince = w.now
	}
}

// runText runs and tells what was done; findings, blocks and waits are told when they change.
func (w *world) runText(d time.Duration, quiet bool) string {
	var b strings.Builder
	end := w.now + d
	for w.now < end {
		w.step()

		in, ok := w.input()
		if ok {
			said := ""
			for _, x := range Decide(in).Blocks {
				said += clock(w.now) + " blocked: " + blockText(x) + "\n"
			}

			if key := stripTime(said); key != w.lastActed && said != "" && !quiet {
				b.WriteString(said)
				w.lastActed = key
			} else if said == "" {
				w.lastActed = ""
			}
		}

		before := w.memory.LastResult
		for _, l := range w.pass() {
			if !quiet && !strings.HasPrefix(l, "seal ") {
				b.WriteString(clock(w.now) + " " + l + "\n")
			}
		}

		if r := w.memory.LastResult; r != nil && (before == nil || *before != *r) {
			fmt.Fprintf(&b, "%s request %s: %s%s\n", clock(w.now), r.ID, r.Result, orDash(r.Message))
		}

		if len(w.violations) > 0 {
			break
		}
	}

	b.WriteString(w.line())

	return b.String()
}

func stripTime(s string) string {
	lines := strings.Split(s, "\n")
	for i, l := range lines {
		if len(l) > 6 {
			lines[i] = l[6:]
		}
	}

	return strings.Join(lines, "\n")
}

func blockText(x ag.Block) string {
	s := x.Reason
	if x.Rule != "" {
		s += " " + string(x.Rule)
	}

	if x.Replica != "" {
		s += " " + x.Replica
	}

	return s + ": " + x.Message
}

func orDash(s string) string {
	if s == "" {
		return ""
	}

	return ": " + s
}

// line is the world in one line.
func (w *world) line() string {
	var parts []string
	for _, s := range w.servers {
		role := string(s.role)
		switch {
		case s.gone:
			role = "no pod"
		case !s.up:
			role = "down"
		case s.role == ag.RoleUnknown:
			role = "?"
		}

		parts = append(parts, s.name+" "+role)
	}

	writable := "not writable"
	for _, s := range w.servers {
		if w.alive(s) && s.role == ag.RolePrimary && len(s.waiting) == 0 {
			writable = "writable"
		}
	}

	op := ""
	if o := w.lease.Operation; o != nil {
		op = fmt.Sprintf("; %s %s", o.Kind, o.Phase)
	}

	return fmt.Sprintf("%s %s: %s%s\n", clock(w.now), writable, strings.Join(parts, ", "), op)
}

func (w *world) table() string {
	var b strings.Builder
	for _, s := range w.servers {
		fmt.Fprintf(&b, "%s %s seq=%d:%d synced=[%s] label=%s\n",
			s.name, cmp.Or(string(s.role), "-"), s.cfg.seq>>32, s.cfg.seq&0xffffffff,
			strings.Join(s.cfg.synced, " "), cmp.Or(strings.ToLower(string(s.label)), "-"))
	}

	a := w.lease
	fmt.Fprintf(&b, "lease: holder=%s epoch=%d k=%d of [%s]",
		cmp.Or(a.Holder.Replica, "-"), a.Epoch, a.CommitRule.RequiredSecondaries,
		strings.Join(a.CommitRule.Names(), " "))

	if a.LastPrimary != "" {
		fmt.Fprintf(&b, " last=%s", a.LastPrimary)
	}

	if len(a.MaybePrimary) > 0 {
		fmt.Fprintf(&b, " maybe=[%s]", strings.Join(a.MaybePrimary, " "))
	}

	if len(a.StaleReplicas) > 0 {
		fmt.Fprintf(&b, " stale=[%s]", strings.Join(a.StaleReplicas, " "))
	}

	if len(a.UnfencedGrants) > 0 {
		fmt.Fprintf(&b, " unfenced=%d", len(a.UnfencedGrants))
	}

	if a.Operation != nil {
		fmt.Fprintf(&b, " op=%s/%s", a.Operation.Kind, a.Operation.Phase)
	}

	return b.String() + "\n"
}

func (w *world) history() string {
	var b strings.Builder
	for _, h := range w.memory.History {
		fmt.Fprintf(&b, "%s %s -> %s: %s (epoch %d): %s\n",
			h.Kind, cmp.Or(h.From, "-"), h.To, h.Result, h.Epoch, h.Cause)
	}

	return b.String()
}
