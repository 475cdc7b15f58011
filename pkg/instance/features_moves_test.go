//go:build linux && !race

package instance

import (
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// This file has the steps of the features that move data.

// featureStandby is a group that follows the story's archive.
type featureStandby struct {
	*featureGroup
	task ag.RecoverTask
}

func (s *featureStory) startStandby() {
	s.standby = &featureStandby{
		featureGroup: startFeatureGroup(s.t, s.store, 2, s.wantsContained),
		task: ag.RecoverTask{
			Step:  ag.RecoverRestore,
			From:  backup.Recovery{Archive: s.backups.Archive, Follow: true},
			Key:   ag.Password(s.recoveryKey.String()),
			Store: &backup.Credentials{},
		},
	}

	s.standby.awaitReport("following", func(r backup.RecoveryReport) bool {
		return r.Standby != nil && r.Standby.State == backup.StandbyFollowing
	})
}

func (b *featureStandby) awaitReport(what string, isWanted func(backup.RecoveryReport) bool) (r backup.RecoveryReport) {
	b.t.Helper()

	b.works(what, func() error {
		r = *b.managers[0].recoverer.Ask(b.task).Recovery
		if !isWanted(r) {
			return fmt.Errorf("the standby says %+v and %+v", r, r.Standby)
		}

		return nil
	})

	return r
}

// checkStandby makes a planned cutover when it is first called. The story continues in the group that has taken over.
func (s *featureStory) checkStandby() {
	if s.featureGroup != s.standby.featureGroup {
		s.cutOver()
	}

	s.checkRows(1-s.primary, s.database)
}

func (s *featureStory) cutOver() {
	s.insert() // only the last backup has this row

	closure := v1alpha1.Closure{ID: "closure-1", Stage: v1alpha1.ClosureFinal}
	for _, m := range s.managers {
		m.applyClosedAnnotation(map[string]string{v1alpha1.AnnotationClosed: closure.String()})
	}

	s.standby.task.Cutover = &backup.Cutover{ID: "open", Closure: closure.ID}
	if s.replaced != nil {
		// The database that a replacement has kept is not backed up, so it stays behind only with a consent.
		s.standby.awaitReport("asking for the consent", func(r backup.RecoveryReport) bool {
			return r.Standby != nil && r.Standby.NeedsConsent
		})

		s.standby.task.Cutover = &backup.Cutover{ID: "open", Closure: closure.ID}
		s.standby.task.Cutover.Without = []string{s.replaced.keptCopy}
	}

	report := s.standby.awaitReport("the cutover", func(r backup.RecoveryReport) bool {
		return r.Stage == backup.RecoveryJoining
	})

	s.stop()
	s.featureGroup = s.standby.featureGroup
	s.asked += 1000 // so that new rows are larger than the old ones

	if report.Certificates > 0 {
		s.recover(1, ag.RecoverTask{
			Step: ag.RecoverCertificates,
			From: backup.Recovery{Archive: report.Archive},
			Key:  s.standby.task.Key,
			Set:  report.Standby.Set,
		}, backup.RecoveryDone)
	}

	// Unlike the operator's, the simulator's login for an endpoint is one that backups include.
	s.run(0, "DROP LOGIN [ag1-1_login]")
	s.createAvailabilityGroup()
	s.until("the group has its logins", func() bool { return !s.manager().recoverer.AwaitsLogins() })

	for _, name := range s.manager().recoverer.ToJoin() {
		s.join(ag.DatabaseTask{Name: name})
	}

	s.recover(0, ag.RecoverTask{Step: ag.RecoverFinish}, backup.RecoveryDone)

	// The new resource has an archive of its own, and has approved no certificate yet.
	s.backups.Archive = "ag1-second"
	s.backups.Encryptor = ""
	if s.encryption != nil {
		s.encryption.Certificate = ""
	}

	s.applyPolicies()
	s.reconcile()
}

const (
	importedName        = "sales"
	certificatePassword = "Key;Passw0rd"
)

// oldServer is a server outside the cluster, with a session in the database that is to be imported.
type oldServer struct {
	t       *testing.T
	session *sql.Conn
	dir     string

	backupOptions string
	certificate   *ag.CertificateTask
}

func startOldServer(t *testing.T) *oldServer {
	t.Helper()

	session, err := startFeatureServers(t, 1, 3).Nodes[0].Open(t, nil).Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { _ = session.Close() })

	old := &oldServer{t: t, session: session, dir: t.TempDir()}
	old.exec("CREATE DATABASE "+importedName, "USE "+importedName, "CREATE TABLE dbo.t (v int)")

	return old
}

func (old *oldServer) exec(batches ...string) {
	old.t.Helper()

	for _, batch := range batches {
		if _, err := old.session.ExecContext(old.t.Context(), batch); err != nil {
			old.t.Fatalf("%v in %s", err, batch)
		}
	}
}

func (old *oldServer) path(file string) string { return tsql.Literal(filepath.Join(old.dir, file)) }

func (old *oldServer) read(file string) []byte {
	old.t.Helper()

	content, err := os.ReadFile(filepath.Join(old.dir, file))
	if err != nil {
		old.t.Fatal(err)
	}

	return content
}

// createCertificate creates the certificate brought, and exports it as a person would.
func (old *oldServer) createCertificate() {
	if old.certificate != nil {
		return
	}

	old.exec("USE master", "CREATE MASTER KEY ENCRYPTION BY PASSWORD = N'Master;Passw0rd'",
		"CREATE CERTIFICATE brought WITH SUBJECT = N'Of the old server'",
		fmt.Sprintf("BACKUP CERTIFICATE brought TO FILE = %s "+
			"WITH PRIVATE KEY (FILE = %s, ENCRYPTION BY PASSWORD = N'%s')",
			old.path("cer"), old.path("pvk"), certificatePassword),
		"USE "+importedName)

	old.certificate = &ag.CertificateTask{
		Certificate: old.read("cer"),
		PrivateKey:  old.read("pvk"),
		Password:    certificatePassword,
	}
}

// importDatabase imports a full and a log backup. The story continues with that database.
func (s *featureStory) importDatabase() {
	old := startOldServer(s.t)
	for _, habit := range s.habits {
		habit(old)
	}

	s.imported = []string{"-2", "-1"}
	for i, kind := range []string{"DATABASE", "LOG"} {
		old.exec("INSERT INTO dbo.t VALUES ("+s.imported[i]+")",
			fmt.Sprintf("BACKUP %s %s TO DISK = %s WITH NOINIT%s",
				kind, importedName, old.path(kind), old.backupOptions))
		s.store.Poke("old/"+kind, old.read(kind))
	}

	if old.certificate != nil {
		s.finish(s.primary, ag.Task{Kind: ag.TaskCertificate, Certificate: old.certificate})
	}

	s.finish(s.primary, ag.Task{
		Kind: ag.TaskRestore,
		Restore: &ag.RestoreTask{
			Identity: "import",
			Name:     importedName,
			Outcome:  ag.RestoreOrdinary,
			Import:   &ag.ImportTask{Path: "old"},
			Source:   backup.Source{Store: &backup.Location{S3: &backup.S3{Bucket: "old"}}},
		},
	})
	s.join(ag.DatabaseTask{Name: importedName, Imported: true})

	s.database = importedName
	s.rows = slices.Clone(s.imported)
}

func (s *featureStory) checkImport() {
	for replica := range s.managers {
		s.expectColumn(replica, importedName, "SELECT v FROM dbo.t WHERE v < 0 ORDER BY v", s.imported...)
	}
}

// replaceDatabase undoes a row.
func (s *featureStory) replaceDatabase() {
	before := s.insert()
	kept := len(s.rows)
	s.insert()

	plan, err := s.manager().restorer.Plan(s.t.Context(), managerapi.PlanQuery{Database: s.database, At: before})
	if err != nil || plan.Replaces == nil {
		s.t.Fatalf("the plan is %+v: %v", plan, err)
	}

	task := &ag.ReplaceTask{
		Identity: "replace",
		Source:   backup.Source{Database: s.database, At: before},
		Live:     *plan.Replaces,
		At:       time.Now(),
	}
	s.finish(s.primary, ag.Task{Kind: ag.TaskReplace, Replace: task}, func(a ag.TaskAnswer) {
		if a.Replace != nil && a.Replace.AwaitedStage != "" && !task.AllowedStage.Includes(a.Replace.AwaitedStage) {
			task.AllowedStage = a.Replace.AwaitedStage
		}
	})
	s.synchronized(s.primary)

	s.replaced = &undone{database: s.database, row: s.rows[kept], rowBefore: s.rows[kept-1]}
	s.replaced.keptCopy = task.KeptName()
	s.rows = s.rows[:kept]
	s.expectColumn(s.primary, task.KeptName(), "SELECT MAX(v) FROM dbo.t", s.replaced.row)
}

// undone is the row that a replacement has taken back.
type undone struct{ database, row, rowBefore, keptCopy string }

func (s *featureStory) checkReplace() {
	u := s.replaced
	query := fmt.Sprintf("SELECT v FROM dbo.t WHERE v IN (%s, %s)", u.rowBefore, u.row)

	for replica := range s.managers {
		s.expectColumn(replica, u.database, query, u.rowBefore)
	}
}

// rebuildFromStore gives the secondary an empty volume. It must get the database from the store, and not by seeding.
func (s *featureStory) rebuildFromStore() {
	node := s.cluster.Nodes[1]
	replica := ag.ConfiguredReplica{
		Server:   node.Name,
		Mode:     ag.ModeSynchronous,
		URL:      node.EndpointURL(),
		Readable: true,
	}

	grow := fmt.Sprintf("ALTER DATABASE %s MODIFY FILE (NAME = %[1]s, SIZE = 1100MB)", s.database)
	s.await("growing the database between two backups", func() error { return s.try(0, grow) })
	s.until("the database counts as large", func() bool { return len(s.manager().buildStatus().Seeds.FromStore) > 0 })

	s.run(0, "ALTER AVAILABILITY GROUP [ag1] SET (REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT = 0)",
		tsql.RemoveReplica("ag1", node.Name))
	s.replaceVolume()
	s.insert()
	s.run(0, "ALTER AVAILABILITY GROUP [ag1] ADD REPLICA ON "+tsql.Literal(node.Name)+" WITH (ENDPOINT_URL = "+
		tsql.Literal(node.EndpointURL())+", AVAILABILITY_MODE = SYNCHRONOUS_COMMIT, FAILOVER_MODE = EXTERNAL, "+
		"SEEDING_MODE = AUTOMATIC, SECONDARY_ROLE (ALLOW_CONNECTIONS = ALL))")

	s.await("copying the certificates", func() error {
		has := s.managers[1].keys.Status()
		isMissing := func(n ag.CertificateNeed) bool { return has.Lacks(n.Thumbprint) }
		if has == nil || slices.ContainsFunc(s.manager().keys.Status().Needed, isMissing) {
			return fmt.Errorf("the new replica has %+v", has)
		}

		return nil
	})

	s.finish(1, ag.Task{
		Kind: ag.TaskMember,
		Member: &ag.MemberTask{
			Group:     "ag1",
			External:  true,
			Contained: s.contained,
			Replica:   replica,
			FromStore: s.manager().buildStatus().Seeds.FromStore,
		},
	})
	s.synchronized(0)

	s.await("ending the rebuild", func() error {
		if left := s.managers[1].seeder.Rebuilds(); len(left) > 0 {
			return fmt.Errorf("the new replica says %+v", left)
		}

		return nil
	})

	seedings := s.ask(1, "SELECT COUNT(*) FROM sys.dm_hadr_automatic_seeding AS s JOIN sys.databases AS d "+
		"ON d.group_database_id = s.ag_db_id WHERE s.performed_seeding = 1 AND d.name = "+tsql.Literal(s.database))
	if seedings != "0" {
		s.t.Errorf("%s was seeded %s times", s.database, seedings)
	}
}

func (s *featureStory) checkRebuild() { s.checkRows(1, s.database) }
