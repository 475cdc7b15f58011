//go:build linux && !race

package instance

import (
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const firstDatabase = "orders"

// featureStory follows one application's database through the features that it gets.
type featureStory struct {
	// featureGroup serves the application now.
	*featureGroup
	// database is the one in use, and rows is what its table must have.
	database string
	rows     []string

	// These stand for the resources.
	wantsContained bool
	recoveryKey    *age.X25519Identity
	backups        backup.Policy
	encryption     *ag.EncryptionPolicy

	// duties are what the operator does again after each change.
	duties []func()
	// habits give the server from which a database is imported the same features.
	habits []func(*oldServer)

	standby *featureStandby
	// imported are the rows that an import has brought.
	imported []string
	replaced *undone
}

// beginStory starts a group with backups, the database orders and one feature.
func beginStory(t *testing.T, first feature) *featureStory {
	t.Helper()

	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}

	s := &featureStory{
		database:    firstDatabase,
		recoveryKey: key,
		backups: backup.Policy{
			Mode:               backup.ModeManaged,
			Archive:            lostArchive,
			Full:               backup.Never,
			Differential:       backup.Never,
			LogIntervalSeconds: 30,
			RetentionDays:      30,
			Recipient:          key.Recipient().String(),
		},
	}
	if first.atCreation {
		first.turnOn(s)
	}

	s.featureGroup = startFeatureGroup(t, storetest.New(), 1, s.wantsContained)
	s.createAvailabilityGroup()
	s.applyPolicies()
	s.join(ag.DatabaseTask{Name: s.database})
	s.exec("CREATE TABLE dbo.t (v int)", "CREATE LOGIN clerk WITH PASSWORD = N'Clerk;Passw0rd'")
	s.insert()
	s.backUp()

	if !first.atCreation {
		s.turnOn(first)
	}

	return s
}

func (s *featureStory) turnOn(f feature) {
	s.t.Helper()

	f.turnOn(s)
	s.reconcile()
	s.insert()
	s.backUp()
}

func (s *featureStory) reconcile() {
	for _, duty := range s.duties {
		duty()
	}
}

func (s *featureStory) applyPolicies() { s.configure(s.backups, s.encryption) }

func (s *featureStory) manager() *manager { return s.managers[s.primary] }

func (s *featureStory) join(d ag.DatabaseTask) {
	s.t.Helper()

	d.Group = "ag1"
	s.finish(s.primary, ag.Task{Kind: ag.TaskDatabase, Database: &d})
	s.synchronized(s.primary)
}

func (s *featureStory) failOver() {
	s.t.Helper()

	s.failover(0, 1)
	s.primary = 1
	s.leads(1)
}

// exec runs batches in the database, as its owner would.
func (s *featureStory) exec(batches ...string) {
	s.t.Helper()

	for _, batch := range batches {
		_, err := s.column(s.primary, s.database, batch)
		s.must(err)
	}
}

// insert commits a row with a new value, and returns a moment at which that is the newest.
func (s *featureStory) insert() time.Time {
	s.t.Helper()

	s.asked++
	value := strconv.Itoa(s.asked)
	s.exec("INSERT INTO dbo.t VALUES (" + value + ")")
	s.rows = append(s.rows, value)

	local.Sleep(s.t.Context(), queryTime)
	defer local.Sleep(s.t.Context(), queryTime)

	return time.Now().Truncate(time.Millisecond)
}

// backUp returns when the store has the rows, logins and certificates of this moment.
func (s *featureStory) backUp() {
	s.t.Helper()

	s.await("a log backup", func() error {
		_, err := s.manager().backups.BackUpLog(s.t.Context(), s.database, false)

		return err
	})
	s.await("saving the logins", func() error { return s.manager().saveServerObjects(s.t.Context()) })
}

// expectColumn waits until a query in a database returns these values.
func (s *featureStory) expectColumn(replica int, database, query string, want ...string) {
	s.t.Helper()

	s.await(fmt.Sprintf("%q in %s on replica %d", query, database, replica), func() error {
		got, err := s.column(replica, database, query)
		if err == nil && !slices.Equal(got, want) {
			return fmt.Errorf("got %q, want %q", got, want)
		}

		return err
	})
}

func (s *featureStory) checkRows(replica int, database string) {
	s.t.Helper()

	s.expectColumn(replica, database, "SELECT v FROM dbo.t ORDER BY v", s.rows...)
}

// checkRestorable restores the database beside itself, from the store.
func (s *featureStory) checkRestorable() {
	s.t.Helper()

	s.insert()
	s.backUp()
	s.finish(s.primary, ag.Task{
		Kind: ag.TaskRestore,
		Restore: &ag.RestoreTask{
			Identity: "proof",
			Name:     "proof",
			Outcome:  ag.RestoreBeside,
			Source:   backup.Source{Database: s.database},
		},
	})
	s.checkRows(s.primary, "proof")
}
