//go:build linux

package simulation

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/cron"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// backups is the store of a run, its faults, and what the exam must know of them. It is nil in a run without backups.
type backups struct {
	cluster *cluster
	plan    *backupPlan
	store   *storetest.Memory
	policy  atomic.Pointer[backup.Policy]
	keys    *backupKeys
	// storeOutageCount counts the outages of the store that are in force.
	storeOutageCount atomic.Int32
	// refusesNextFailover is true if the next FAILOVER gets Msg 41142.
	refusesNextFailover atomic.Bool

	// mu guards the rest.
	ledger ledger
	// holes are the backups that a fault has destroyed before they reached the store.
	holes []hole
	// deletedSet is the set whose file a fault has taken from the store, at deletedAt.
	deletedSet chain.Set
	deletedAt  time.Time
	// checkedClaims has, by database, the last claim that was checked.
	checkedClaims map[string]backup.Restorable
	// claimsFrom leaves the claims that end until then unchecked.
	claimsFrom time.Time
	// changedFiles has the hashes of the files that were changed. See backups_forgery.go.
	changedFiles map[[sha256.Size]byte]bool
	// runningDataBackups counts the full and differential backups on each server.
	runningDataBackups map[*server]int
	// restorableFrom is the first moment that must be restorable, and lastLog the start of the newest log backup.
	restorableFrom, lastLog time.Time
	// conflicted is true if another cluster has written to the archive, which is reported for a day.
	conflicted   bool
	requestCount int
	results      examResults
	// dataRestoreCount counts the full and differential backups that were restored.
	dataRestoreCount int64
}

// hole is a break in the log chain at a moment. An empty database means all of them.
type hole struct {
	database string
	at       time.Time
	cause    holeCause
}

// newBackups returns nil without a plan; mu is held.
func newBackups(c *cluster, p *backupPlan) *backups {
	if p == nil {
		return nil
	}

	b := &backups{
		cluster:            c,
		plan:               p,
		store:              &storetest.Memory{Length: engine.Length},
		runningDataBackups: map[*server]int{},
	}
	b.restorableFrom = time.Now().Add(firstBackupsTake + p.firstFull)
	b.ledger.writes = map[int64]*ledgerWrite{}
	b.ledger.tableSince = map[string]time.Time{}
	b.store.SetFaults(p.storeFaults(c.world))
	b.policy.Store(&p.policy)
	b.keys = newBackupKeys(b, p.keys)
	c.world.runAfter(firstBackupsTake, b.watchClaims)

	if p.countsRebuilds {
		c.world.runAfter(firstBackupsTake, func() { b.countRebuilds(map[*manager]time.Duration{}) })
	}

	if p.meanwhile != nil {
		c.world.startGoroutine(func() { p.meanwhile(b) })
	}

	return b
}

// serverZone returns the time zone of the servers. nil means UTC.
func (p *backupPlan) serverZone() *time.Location {
	if p == nil {
		return nil
	}

	if p.clock != nil {
		return p.clock
	}

	zone, _ := cron.Zone(p.policy.Zone) // the instance managers report a wrong one

	return zone
}

// onStoreWrite is called before an object is written. It checks that no stored object ever changes (B1), and triggers
// the faults that aim at the upload of a log backup. It takes mu.
func (b *backups) onStoreWrite(by *proc, key string, data []byte) {
	w := b.cluster.world
	w.mu.Lock()
	defer w.mu.Unlock()
	w.traceLine(by.name, "stores %s", w.withoutRandomParts(key))
	// All replicas open the archive, and each may find that it has no description yet.
	if old, exists := b.store.Peek(key); exists && !bytes.Equal(old, data) && strings.Count(key, "/") > 1 {
		b.cluster.reportViolation("B1: %s overwrites %s", by.name, key)
	}

	if filepath.Ext(key) == ".trn" {
		b.cluster.faults.triggerAimedFaults("log uploaded")
	}
}

// inspectStatement counts backups and restores before their batch runs, and triggers the faults that aim at a log
// backup. It takes mu. The caller must call the result after the batch, with mu held.
func (b *backups) inspectStatement(s *server, sql string) (ended func()) {
	if b == nil {
		return func() {}
	}

	s.world.mu.Lock()
	defer s.world.mu.Unlock()
	b.checkRestoredFiles(s, sql)

	switch {
	case strings.Contains(sql, "BACKUP LOG "):
		if time.Now().After(b.restorableFrom) {
			b.results.logPause = max(b.results.logPause, time.Since(b.lastLog))
		}

		b.lastLog = time.Now()
		b.cluster.faults.triggerAimedFaults("backup log")
	case strings.Contains(sql, "BACKUP DATABASE "):
		b.runningDataBackups[s]++
		return func() { b.runningDataBackups[s]-- }
	case strings.Contains(sql, "RESTORE DATABASE ") && strings.Contains(sql, " FROM DISK"):
		b.dataRestoreCount++
	case strings.HasSuffix(strings.TrimRight(sql, ";\n"), "] OFFLINE"):
		b.results.backupsAtOffline += b.runningDataBackups[s]
	}

	return func() {}
}

// recordFault counts a fault if the primary is taking a full or differential backup; mu is held.
func (b *backups) recordFault() {
	if b == nil {
		return
	}

	if p := b.cluster.currentPrimary(); p != nil && b.runningDataBackups[p.server] > 0 {
		b.results.faultsDuringBackup++
	}
}

// injectFault injects the faults of the class backups, and reports whether f is one; mu is held.
func (b *backups) injectFault(f fault, n *node) bool {
	if b == nil {
		return false
	}

	c := b.cluster
	switch f.kind {
	case "store-away": // the backup store is unavailable
		c.faults.applyFor(f.length, func() { b.storeOutageCount.Add(1) }, func() { b.storeOutageCount.Add(-1) })
	case "slow-backups": // 8 MiB take a minute
		c.faults.runSQLAsPerson(n, "EXEC mssqlsim.fault @kind = N'slowbackup', @rate = N'140000'")
	case "lose-spool":
		b.loseSpool(n)
	case "lose-node": // the machine is lost, and is replaced after f.length
		n.powerOff()
		c.world.runAfter(f.length, func() { b.replaceMachine(n) })
	case "backup-create", "backup-log":
		b.requestBackup(n, f.kind == "backup-log")
	case "force-survivor": // if there is no primary, a person forces the first replica that runs
		if i := slices.IndexFunc(c.nodes, (*node).isContainerRunning); i >= 0 && c.currentPrimary() == nil {
			c.faults.recordForced(c.nodes[i])
			c.faults.requestForcedFailover(c.nodes[i])
		}

	case "give-up-copies": // a person resumes or rebuilds the copies that a forced failover has suspended
		c.checker.giveUpCopies()
	case "foreign-log": // a log backup is taken without the product; f.nth is the index of the database
		c.clients.spawnGoroutine(
			func(ctx context.Context) { b.runForeignLogBackup(ctx, n, c.topology.databaseNames()[f.nth]) },
		)
	case "delete-log":
		b.deleteFile(c.topology.databaseNames()[f.nth], chain.Log)
	case "delete-full":
		b.deleteFile(c.topology.databaseNames()[f.nth], chain.Full)
	case "refuse-failover":
		b.refusesNextFailover.Store(true)
	default:
		return false
	}

	return true
}

// countRecreation changes the policy as the operator does for a resource that is created again on its volumes; mu is
// held.
func (b *backups) countRecreation() {
	if b != nil {
		policy := *b.policy.Load()
		policy.Recreated++
		b.policy.Store(&policy)
	}
}

// requestBackup sends a replica the task that kubectl mssql backup create would; mu is held.
func (b *backups) requestBackup(n *node, isLogBackup bool) {
	b.requestCount++
	task := ag.Task{
		ID:     fmt.Sprint("backup-", b.requestCount),
		Kind:   ag.TaskBackup,
		AGUID:  b.cluster.config.UID,
		Epoch:  b.cluster.checker.healing.record.Epoch,
		Backup: &ag.BackupTask{Log: isLogBackup},
	}
	m := n.manager
	// the archive shows what came of it
	m.spawnGoroutine(func(ctx context.Context) { _, _ = m.handler.Task(ctx, task) })
}

// replaceMachine brings a machine back, with an empty volume if another replica has taken over; mu is held.
func (b *backups) replaceMachine(n *node) {
	n.powerOn()
	b.cluster.world.runAfter(6*time.Second+time.Millisecond, func() { // its container has begun, its server has not
		if b.cluster.currentPrimary() != nil {
			n.restartOnBlankVolume()
		}
	})
}

// loseSpool deletes the spool of a volume, and notes the holes that this must leave; mu is held.
func (b *backups) loseSpool(n *node) {
	if b == nil {
		return
	}

	files := n.disk.Files
	keys := b.store.Keys()
	for _, name := range files.List(spoolRoot) {
		text, _ := files.ReadFile(name) // only the instance manager can have removed it
		var set chain.Set

		isLogManifest := filepath.Ext(name) == ".json" && json.Unmarshal(text, &set) == nil && set.Kind == chain.Log
		isFileOfSet := func(key string) bool { return strings.HasSuffix(key, set.ID+".trn") }

		if isLogManifest && !slices.ContainsFunc(keys, isFileOfSet) {
			b.holes = append(b.holes, hole{database: set.Database, at: set.Start, cause: lostLog})
		}

		b.cluster.world.traceLine(n.name, "loses %s", name)
		files.Remove(name)
	}
}

// backupSummary returns what the instance manager reports about its backups. It is empty if n is nil or does not run;
// mu is held.
func (n *node) backupSummary() backup.Summary {
	if n != nil && n.isContainerRunning() {
		if s := n.manager.handler.Status(n.manager.ctx).Archive; s != nil {
			return *s
		}
	}

	return backup.Summary{}
}
