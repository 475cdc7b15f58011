//go:build linux && !race

package instance

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// This file has the readers of a harmed store whose server is gone.

// readerPatience is for how long a reader may try before its state counts as its result.
const readerPatience = 2 * time.Minute

// sweepCase is one reader with its own copy of the store. The reader applies the harm.
type sweepCase struct {
	*testing.T
	*sweptHistory
	harm   storeHarm
	harmed *storetest.Memory
}

func (c sweepCase) must(err error) {
	c.Helper()

	if err != nil {
		c.Fatal(err)
	}
}

func (c sweepCase) report(rule, format string, args ...any) {
	c.Helper()
	c.Errorf("%s: %s\nharmed: %s", rule, fmt.Sprintf(format, args...), c.harm.Key)
}

func (c sweepCase) judge(what string, outcome restoreOutcome) {
	c.Helper()

	if rule, how := outcome.judge(c.ledger, c.harm); rule != "" {
		c.report(rule, "%s: %s\nbefore: %s\nafter: %s", what, how, outcome.shownBefore, outcome.shownAfter)
	}
}

func asShown(value any) string {
	text, _ := json.Marshal(value) // the reports are made for JSON
	return string(text)
}

// pollUntil reports whether a condition comes to hold within a time.
func pollUntil(limit time.Duration, holds func() bool) bool {
	for start := time.Now(); time.Since(start) < limit; time.Sleep(queryTime + time.Since(start)/10) {
		if holds() {
			return true
		}
	}

	return holds()
}

// listedOffer is what backup list shows of one archive.
type listedOffer struct {
	backup.Listing
	shown string
}

func listOffer(ctx context.Context, s *storetest.Memory, archiveID string) listedOffer {
	_, err := archive.List(ctx, s)
	if err != nil {
		return listedOffer{shown: err.Error()}
	}

	opened, err := archive.Open(ctx, s, archiveID)
	if err != nil {
		return listedOffer{shown: err.Error()}
	}

	listing, problems, err := opened.Listing(ctx, "")

	return listedOffer{Listing: listing, shown: fmt.Sprint(asShown(listing), problems, err)}
}

func (o listedOffer) hasMoment(row ledgerEntry) bool {
	return slices.ContainsFunc(o.Databases, func(d backup.DatabaseTimeline) bool {
		return d.Name == row.database && slices.ContainsFunc(d.Windows, func(w backup.Window) bool {
			return !row.at.Before(w.From) && !row.at.After(w.Until)
		})
	})
}

func (o listedOffer) hasName(name string) bool {
	return slices.ContainsFunc(o.Named, func(n backup.Named) bool { return n.Name == name && n.Problem == "" })
}

func planRow(
	ctx context.Context,
	s *storetest.Memory,
	archiveID string,
	row ledgerEntry,
	refused ...string,
) (archive.Plan, error) {
	opened, err := archive.Open(ctx, s, archiveID)
	if err != nil {
		return archive.Plan{}, err
	}

	return opened.Plan(ctx, archive.Request{Database: row.database, At: row.at, Refused: refused})
}

func planName(ctx context.Context, s *storetest.Memory, archiveID, name string) error {
	opened, err := archive.Open(ctx, s, archiveID)
	if err != nil {
		return err
	}

	named, err := opened.Named(ctx, name)
	for i := 0; err == nil && i < len(named.Sets); i++ {
		_, err = opened.PlanNamed(ctx, named, named.Sets[i].Name)
	}

	return err
}

// list requires that backup list names the object for whose sake it offers less, offers all that a restore can reach, and
// offers nothing that the listing of the store disproves. A flipped bit does not show in that listing, so it is left to the plan of a restore.
func (c sweepCase) list() {
	id := c.harm.archiveID()
	intact := listOffer(c.Context(), c.harmed, id)

	c.harm.apply(c.harmed)
	offer := listOffer(c.Context(), c.harmed, id)

	check := func(what string, isOffered bool, planErr error) bool {
		switch {
		case !isOffered && planErr == nil:
			c.report(ruleNotOffered, "%s", what)
		case !isOffered && !c.harm.isNamedIn(offer.shown):
			c.report(ruleUnnamed, "%s is not offered\nshown: %s", what, offer.shown)
		case isOffered && planErr != nil && c.harm.how != harmFlipped:
			c.report(ruleOffered, "%s: %v", what, planErr)
		}

		return !c.Failed()
	}

	for _, row := range c.ledger.rowsBetween(c.spanOf(id)) {
		plan, err := planRow(c.Context(), c.harmed, id, row)
		if err == nil && !plan.Until.Equal(row.at) {
			err = fmt.Errorf("the plan ends at %s", plan.Until)
		}

		if !check(fmt.Sprint(row.database, " at ", row.at), offer.hasMoment(row), err) {
			return
		}
	}

	isSystem := func(d backup.DatabaseTimeline) bool { return archive.Database{Name: d.Name}.IsSystem() }
	for _, database := range slices.DeleteFunc(slices.Clone(offer.Databases), isSystem) {
		for _, window := range database.WindowsOfName() {
			for _, at := range []time.Time{window.From, window.Until} {
				_, err := planRow(c.Context(), c.harmed, id, ledgerEntry{database: database.Name, at: at})
				check(fmt.Sprint(database.Name, " at the end ", at), true, err)
			}
		}
	}

	for _, named := range intact.Named {
		check("backup "+named.Name, offer.hasName(named.Name), planName(c.Context(), c.harmed, id, named.Name))
	}
}

// restore restores the harmed database, or else the one with TDE: to the latest moment, to the last row before the
// harmed object was written, and from the named backup.
func (c sweepCase) restore() {
	id := c.harm.archiveID()
	from, until := c.spanOf(id)

	database := firstDatabase

	for _, name := range c.ledger.databasesAt(until) {
		if strings.Contains(c.harm.Key, "/"+name+"-") {
			database = name
		}
	}

	server := c.startRestoringServer(id)
	c.harm.apply(c.harmed)

	source := backup.Source{Database: database}
	c.judge("the latest moment", server.restoreBeside(id, source, until))

	for _, row := range slices.Backward(c.ledger.rowsBetween(from, c.harm.Modified)) {
		if row.database == database {
			source.At = row.at
			c.judge(fmt.Sprint("the moment ", row.at), server.restoreBeside(id, source, row.at))

			break
		}
	}

	if id == newerArchive && slices.Contains(c.ledger.databasesAt(c.namedAt), database) {
		source.At, source.Backup = backup.NoMoment(), sweptName
		c.judge("the named backup", server.restoreBeside(id, source, c.namedAt))
	}
}

// startRestoringServer starts a server that has the certificates and the store of an archive, and takes no backups.
func (c sweepCase) startRestoringServer(archiveID string) sweepServer {
	var policy atomic.Pointer[backup.Policy]

	n := startNewServers(c.T, c.harmed, 1, nil, func(b *managerFixture) { b.spool.Policy = policy.Load })
	n.recover(0,
		ag.RecoverTask{Step: ag.RecoverCertificates, From: backup.Recovery{Archive: archiveID}, Key: c.key},
		backup.RecoveryDone)
	n.stop()

	policy.Store(&backup.Policy{Mode: backup.ModeManaged, Archive: archiveID})

	ended := make(chan struct{})
	c.Cleanup(func() { <-ended })

	go func() {
		defer close(ended)
		n.managers[0].restorer.Loop(c.Context())
	}()

	return sweepServer{databaseGroup: n.databaseGroup}
}

// sweepServer is the server on which a reader restores.
type sweepServer struct {
	*databaseGroup
	replica int
}

func (s sweepServer) column(query string) (values []string) {
	s.t.Helper()

	results, err := s.query(s.replica, query)
	if err != nil {
		s.t.Fatalf("%v in %s", err, query)
	}

	for _, result := range results {
		for _, row := range result.Rows {
			values = append(values, fmt.Sprint(row[0]))
		}
	}

	return values
}

// restoreBeside does what the command restore does: it asks for a plan, and then for a restore that keeps its promise.
func (s sweepServer) restoreBeside(archiveID string, source backup.Source, wantedAt time.Time) restoreOutcome {
	s.t.Helper()

	m := s.managers[s.replica]
	outcome := restoreOutcome{wantedArchive: archiveID, wantedAt: wantedAt, wanted: []string{source.Database}}

	plan, err := m.restorer.Plan(s.t.Context(),
		managerapi.PlanQuery{Database: source.Database, At: source.At, Backup: source.Backup})
	if err != nil {
		s.t.Fatal(err)
	}

	outcome.shownBefore = asShown(plan)
	if outcome.hasFailed = len(plan.Obstacles) > 0; outcome.hasFailed {
		return outcome
	}

	s.asked++
	name := fmt.Sprint("copy", s.asked)
	source.NotBefore = plan.Until

	var answer ag.TaskAnswer

	pollUntil(readerPatience, func() bool {
		answer = m.restorer.Ask(ag.RestoreTask{Identity: name, Name: name, Outcome: ag.RestoreBeside, Source: source})
		return answer.State != ag.TaskRunning
	})

	outcome.shownAfter = asShown(answer)
	if outcome.hasFailed = answer.State != ag.TaskDone; !outcome.hasFailed {
		outcome.archive = answer.Restore.Archive
		outcome.until = map[string]time.Time{source.Database: answer.Restore.Until}
		outcome.values = map[string][]string{source.Database: s.column(fmt.Sprintf(sweptRows, name))}
	}

	return outcome
}

// sweepRecovery is a new server with the task that restores all databases and logins.
type sweepRecovery struct {
	sweepServer
	task   ag.RecoverTask
	report backup.RecoveryReport
}

func (c sweepCase) startRecovery(serverName string, task ag.RecoverTask) *sweepRecovery {
	n := startNewServers(c.T, c.harmed, 1, nil, func(b *managerFixture) { b.m.Config.Name = serverName })
	task.Step, task.Key, task.Store = ag.RecoverRestore, c.key, &backup.Credentials{}

	return &sweepRecovery{sweepServer: sweepServer{databaseGroup: n.databaseGroup}, task: task}
}

// await sends the task until the report has an obstacle or is as wanted, or the patience ends.
func (r *sweepRecovery) await(isWanted func() bool) {
	pollUntil(readerPatience, func() bool {
		r.report = *r.managers[0].recoverer.Ask(r.task).Recovery
		return len(r.report.Obstacles) > 0 || isWanted()
	})
}

func (r *sweepRecovery) hasBegun() bool { return r.report.Stage != backup.RecoveryPlanning }

func (r *sweepRecovery) hasEnded() bool {
	return r.hasBegun() && r.report.Stage != backup.RecoveryRestoring
}

// finishRecovery takes the present report as the plan, and judges the recovery at its end.
func (c sweepCase) finishRecovery(r *sweepRecovery, wantedAt time.Time) {
	outcome := restoreOutcome{
		wantedArchive: newerArchive,
		wantedAt:      wantedAt,
		wanted:        append(c.ledger.databasesAt(wantedAt), loginsInLedger),
		values:        map[string][]string{},
		until:         map[string]time.Time{},
		shownBefore:   asShown(r.report),
	}

	r.await(r.hasEnded)
	outcome.shownAfter = asShown(r.report)
	outcome.hasFailed = r.report.Stage != backup.RecoveryDone && r.report.Stage != backup.RecoveryNoArchive
	outcome.values[loginsInLedger] = r.column(sweptLogins)

	if r.hasBegun() {
		outcome.archive = r.report.Archive
	}

	for _, database := range r.report.Databases {
		if database.State == backup.DatabaseRestored && r.hasEnded() {
			outcome.until[database.Name] = database.Until
			outcome.values[database.Name] = r.column(fmt.Sprintf(sweptRows, database.Name))
		}
	}

	c.judge("the server", outcome)
}

func (c sweepCase) recoverServer(serverName string, task ag.RecoverTask, wantedAt time.Time) {
	c.harm.apply(c.harmed)

	r := c.startRecovery(serverName, task)
	r.await(r.hasBegun)
	c.finishRecovery(r, wantedAt)
}

func (c sweepCase) recovery() {
	c.recoverServer("other", ag.RecoverTask{From: backup.Recovery{Server: "ag1"}}, c.endedAt)
}

func (c sweepCase) rebuild() {
	c.recoverServer("ag1", ag.RecoverTask{Rebuild: &backup.Rebuild{}}, c.endedAt)
}

// standby begins to follow when the newer archive is young. The later objects then arrive, and the standby is opened.
func (c sweepCase) standby() {
	// A standby looks for objects that have left no manifest every five minutes.
	const oneSurvey = 6 * time.Minute

	var later []string

	for _, key := range c.harmed.Keys() {
		object, err := c.harmed.Stat(c.Context(), key)
		if c.must(err); object.Modified.After(c.followedAt) {
			later = append(later, key)
			c.harmed.Remove(key)
		}
	}

	c.harm.apply(c.harmed)

	r := c.startRecovery("other", ag.RecoverTask{From: backup.Recovery{Server: "ag1", Follow: true}})
	hasLoaded := func() bool { return r.report.Standby != nil && r.report.Standby.State != backup.StandbyLoading }
	r.await(hasLoaded)

	for _, key := range later {
		content, _ := c.store.Peek(key)
		c.harmed.Poke(key, content)
	}

	if slices.Contains(later, c.harm.Key) {
		c.harm.apply(c.harmed)
	}

	time.Sleep(oneSurvey)
	r.await(hasLoaded)

	r.task.Cutover = &backup.Cutover{ID: "open", AllowDataLoss: true}
	c.finishRecovery(r, c.endedAt)
}
