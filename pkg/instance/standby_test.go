//go:build linux

package instance

import (
	"context"
	"crypto/tls"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"filippo.io/age"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

// instanceWithStandby is an instance that takes backups only when the test asks, and its standby.
type instanceWithStandby struct {
	*testing.T
	source, standby *newServers
	task            ag.RecoverTask
	looks           int
}

func startPair(t *testing.T, databases ...string) *instanceWithStandby {
	t.Helper()
	key, _ := age.GenerateX25519Identity()
	policy := &backup.Policy{
		Mode:               backup.ModeManaged,
		Archive:            lostArchive,
		Full:               backup.Never,
		Differential:       backup.Never,
		LogIntervalSeconds: 3600,
		RetentionDays:      30,
		Recipient:          key.Recipient().String(),
	}

	p := &instanceWithStandby{T: t, source: startNewServers(t, storetest.New(), 1, policy)}
	p.task = ag.RecoverTask{
		Step:  ag.RecoverRestore,
		From:  backup.Recovery{Archive: lostArchive, Follow: true},
		Key:   ag.Password(key.String()),
		Store: &backup.Credentials{},
	}
	for _, name := range databases {
		p.create(name)
	}

	p.save()
	p.standby = startNewServers(t, p.source.store, 1, nil)
	p.until("the standby follows", func(r backup.RecoveryReport) bool {
		return r.Standby.State == backup.StandbyFollowing
	})

	return p
}

func (p *instanceWithStandby) create(name string) {
	p.source.run(0, "CREATE DATABASE "+name, tsql.SetRecoveryFull(name), "CREATE TABLE "+name+".dbo.t (v int)")
	p.full(name)
}

func (p *instanceWithStandby) full(name string) {
	p.source.works("a full backup", func() error {
		_, err := p.source.managers[0].backups.BackUp(p.Context(), name, chain.Full, false)
		return err
	})
}

// write commits a row, and backs up the log.
func (p *instanceWithStandby) write(name string) (set chain.Set) {
	p.source.run(0, "INSERT INTO "+name+".dbo.t VALUES (0)")
	p.source.works("a log backup", func() (err error) {
		set, err = p.source.managers[0].backups.BackUpLog(p.Context(), name, false)
		return err
	})

	return set
}

func (p *instanceWithStandby) save() {
	if err := p.source.managers[0].saveServerObjects(p.Context()); err != nil {
		p.Fatal(err)
	}
}

// until sends the task until the report is as wanted.
func (p *instanceWithStandby) until(what string, ok func(backup.RecoveryReport) bool) (r backup.RecoveryReport) {
	p.Helper()
	defer func() {
		if p.Failed() {
			p.Logf("%+v\n%+v", r, r.Standby)
		}
	}()
	p.standby.until(what, func() bool {
		r = *p.standby.managers[0].recoverer.Ask(p.task).Recovery
		return r.Standby != nil && ok(r)
	})

	return r
}

// look makes the standby read the store now, by a cutover that opens nothing.
func (p *instanceWithStandby) look(what string, ok func(backup.RecoveryReport) bool) backup.RecoveryReport {
	p.Helper()
	p.looks++
	p.task.Cutover = &backup.Cutover{ID: strconv.Itoa(p.looks), Closure: "closure-1", Hold: true}

	return p.until(what, ok)
}

func (p *instanceWithStandby) open(c backup.Cutover) backup.RecoveryReport {
	p.Helper()
	c.ID, p.task.Cutover = "open", &c

	return p.until("the standby is open", func(r backup.RecoveryReport) bool { return r.Stage == backup.RecoveryDone })
}

func reaches(set chain.Set) func(backup.RecoveryReport) bool {
	return func(r backup.RecoveryReport) bool {
		return r.Standby.State == backup.StandbyFollowing &&
			slices.ContainsFunc(r.Databases, func(d backup.RecoveredDatabase) bool {
				return d.Name == set.Database && !d.Until.Before(set.RestorableUntil().Truncate(1e6))
			})
	}
}

const userDatabases = "SELECT COUNT(*) FROM sys.databases WHERE database_id > 4"

func TestStandby_APlannedCutoverLosesNoAcknowledgedRow(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := startPair(t, "orders", "old")
		p.source.run(0, "DROP DATABASE old", "CREATE LOGIN early WITH PASSWORD = N'"+webPassword+"'",
			"CREATE DATABASE notes", "ALTER DATABASE notes SET RECOVERY SIMPLE", "CREATE TABLE notes.dbo.t (v int)")
		p.full("notes")
		p.save()
		p.standby.run(0, "EXEC mssqlsim.fault @kind = N'slowbackup', @rate = N'1'")
		interrupted := p.write("orders")
		p.look("a log is being restored", func(backup.RecoveryReport) bool {
			return p.standby.ask(0, "SELECT COUNT(*) FROM sys.dm_exec_requests WHERE command = N'RESTORE LOG'") == "1"
		})
		p.standby.restart()
		p.standby.run(0, "EXEC mssqlsim.fault @kind = N'slowbackup', @rate = N'0'")

		if r := p.look("the standby has that log", reaches(interrupted)); strings.Contains(
			strings.Join(r.Notes, "\n"), "started again",
		) {
			t.Errorf("an interrupted log is no reason to start again: %q", r.Notes)
		}

		p.until("the standby has the source's databases", func(r backup.RecoveryReport) bool {
			return r.Restored == 2 &&
				!slices.ContainsFunc(r.Databases, func(d backup.RecoveredDatabase) bool { return d.Name == "old" })
		})

		if r := p.standby.recover(0,
			ag.RecoverTask{Step: ag.RecoverFinish}); r.Obstacles[0].Reason != backup.ObstacleVolume {
			t.Errorf("without spec.restoreFrom: %+v", r)
		}

		p.standby.expect(map[string]string{userDatabases: "2", userDatabases + " AND state_desc = 'RESTORING'": "2"})
		p.source.run(0, "DROP LOGIN early", "CREATE LOGIN late WITH PASSWORD = N'"+webPassword+"'",
			"INSERT INTO notes.dbo.t VALUES (1)")

		// A sysadmin writes in a session that is open before the server is closed.
		c, err := (&mssql.Dialer{Net: p.source.cluster.Nodes[0].Network(), AppName: "shop"}).Dial(t.Context(),
			fmt.Sprint("127.0.0.1:", p.source.cluster.Nodes[0].Port), mssql.Login{
				User:     "sa",
				Password: func(context.Context) (string, error) { return simserver.SAPassword, nil },
				TLS:      &tls.Config{InsecureSkipVerify: true}, //nolint:gosec // loopback
			})
		if err != nil {
			t.Fatal(err)
		}

		var acknowledged atomic.Int64
		var running sync.WaitGroup
		ctx, cancel := context.WithCancel(t.Context())
		defer running.Wait()
		defer cancel()
		running.Go(func() {
			defer func() { _ = c.Close() }()

			for c.Exec(ctx, fmt.Sprintf("WAITFOR DELAY '00:00:00.010'; INSERT INTO orders.dbo.t VALUES (%d)",
				acknowledged.Load()+1)) == nil {
				acknowledged.Add(1)
			}
		})
		p.source.until("rows are written", func() bool { return acknowledged.Load() > 3 })

		p.task.Cutover = &backup.Cutover{ID: "early", Closure: "closure-1"}
		if r := p.until("the standby has the request", func(r backup.RecoveryReport) bool {
			return r.Standby.Request == "early"
		}); r.Standby.Opened {
			t.Fatal("the standby has opened while the source takes writes")
		}

		m := p.source.managers[0]
		running.Go(func() { m.closer.Loop(ctx) })
		m.applyClosedAnnotation(map[string]string{
			v1alpha1.AnnotationClosed: v1alpha1.Closure{ID: "closure-1", Stage: v1alpha1.ClosureFinal}.String(),
		})

		if r := p.open(backup.Cutover{Closure: "closure-1"}); r.Standby.Closure != "closure-1" || r.Restored != 2 {
			t.Errorf("%+v", r)
		}

		p.standby.expect(map[string]string{
			fmt.Sprintf("SELECT COUNT(*) FROM orders.dbo.t WHERE v BETWEEN 1 AND %d", acknowledged.Load()): strconv.FormatInt(
				acknowledged.Load(),
				10,
			),
			"SELECT COUNT(*) FROM orders.dbo.t": p.source.ask(0,
				"SELECT COUNT(*) FROM orders.dbo.t"),
			"SELECT COUNT(*) FROM notes.dbo.t":                                 "1",
			"SELECT COUNT(*) FROM sys.server_principals WHERE name = N'early'": "0",
		})

		if err := p.standby.application(0, "late", webPassword, "SELECT 1"); err != nil {
			t.Errorf("the newest login: %v", err)
		}

		if next := assembleManager(
			m.Server, m.stateFile, initialLeaseState(m.Server, m.stateFile), externalDeps{},
		); !next.closer.InProgress() {
			t.Error("the next run of the source's manager starts open")
		}
	})
}

func TestStandby_StartsAgainAfterAGap_AndOpensWithoutTheStore(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := startPair(t, "orders", "stock")
		p.look("the standby has the new log", reaches(p.write("orders")))
		p.task.Cutover = nil
		p.standby.stop()

		// The source would close the gap itself if it met it in the check of its next log backup.
		lost := p.write("orders")
		p.write("orders")
		time.Sleep(5 * time.Second)

		for _, key := range p.source.store.Keys() {
			if strings.Contains(key, "_"+lost.ID+"_") {
				p.source.store.Remove(key)
			}
		}

		p.standby.restart()
		p.until("the standby names the gap", func(r backup.RecoveryReport) bool {
			return r.Standby.State == backup.StandbyBehind &&
				strings.Contains(r.Standby.Problem, "orders: a log backup is missing") &&
				r.Until.Before(lost.RestorableUntil())
		})
		p.full("orders")
		p.source.run(0, "CREATE LOGIN late WITH PASSWORD = N'"+webPassword+"'")
		p.save()

		if r := p.look("the standby has started again", reaches(p.write("orders"))); !strings.Contains(
			strings.Join(r.Notes, "\n"), "orders started again from a full backup",
		) {
			t.Errorf("the notes do not say so: %q", r.Notes)
		}

		p.source.run(0, "INSERT INTO orders.dbo.t VALUES (5)")
		p.source.stop()

		for _, key := range p.source.store.Keys() {
			p.source.store.Remove(key)
		}

		p.task.Cutover = nil
		p.standby.restart()
		p.until("the standby misses the store", func(r backup.RecoveryReport) bool {
			return r.Standby.State == backup.StandbyBehind && r.Restored == 2
		})

		if r := p.open(backup.Cutover{AllowDataLoss: true, Without: []string{"stock"}}); r.Standby.Closure != "" {
			t.Errorf("%+v", r.Standby)
		}

		p.standby.expect(map[string]string{"SELECT COUNT(*) FROM orders.dbo.t": "4", userDatabases: "1"})

		if err := p.standby.application(0, "late", webPassword, "SELECT 1"); err != nil ||
			len(p.source.store.Keys()) > 0 {
			t.Errorf("the login: %v; objects that the standby has written: %q", err, p.source.store.Keys())
		}
	})
}
