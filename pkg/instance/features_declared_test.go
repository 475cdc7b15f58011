//go:build linux && !race

package instance

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// This file has the steps of the features that a resource declares.

func (s *featureStory) askForContained() { s.wantsContained = true }

func (s *featureStory) checkContained() {
	const clerks = "SELECT COUNT(*) FROM sys.server_principals WHERE name = N'clerk'"

	s.expectColumn(s.primary, s.database, clerks, "1")

	if outside := s.ask(s.primary, clerks); outside != "0" {
		s.t.Errorf("%s logins clerk are outside the group", outside)
	}
}

func (s *featureStory) encryptDatabases() {
	s.askForCertificate()
	s.encryption.Databases = []string{"*"}
	s.duties = append(s.duties, s.checkTDE)

	s.habits = append(s.habits, func(old *oldServer) {
		old.createCertificate()
		old.exec("CREATE DATABASE ENCRYPTION KEY WITH ALGORITHM = AES_256 ENCRYPTION BY SERVER CERTIFICATE brought",
			"ALTER DATABASE "+importedName+" SET ENCRYPTION ON",
			"WHILE EXISTS (SELECT 1 FROM sys.dm_database_encryption_keys WHERE encryption_state = 2) "+
				"WAITFOR DELAY '00:00:01'")
	})
}

func (s *featureStory) askForCertificate() {
	if s.encryption == nil {
		s.encryption = &ag.EncryptionPolicy{}
		s.duties = append(s.duties, s.approveCertificate)
	}
}

// approveCertificate allows the use of the newest certificate once every replica and the archive have it.
func (s *featureStory) approveCertificate() {
	s.applyPolicies()

	s.await("approving a certificate", func() error {
		newest := cmp.Or(s.manager().keys.Status(), &ag.Keys{}).Newest.Thumbprint
		for _, m := range s.managers {
			if newest == "" || cmp.Or(m.keys.Status(), &ag.Keys{}).Newest.Thumbprint != newest {
				return fmt.Errorf("%s has %+v, and the primary says %+v",
					m.Identity.Pod, m.keys.Status(), s.manager().encryptor.Status())
			}
		}

		inArchive := cmp.Or(s.manager().backups.Summary(), &backup.Summary{}).Encryption
		if newest != s.encryption.Certificate && inArchive.Saved != newest {
			return fmt.Errorf("the archive has %+v", inArchive)
		}

		s.encryption.Certificate = newest

		return nil
	})

	if s.backups.Encrypt {
		s.backups.Encryptor = s.encryption.Certificate
	}

	s.applyPolicies()
}

func (s *featureStory) checkTDE() {
	const key = "SELECT CONCAT(encryption_state, N':', CONVERT(varchar(40), encryptor_thumbprint, 2)) " +
		"FROM sys.dm_database_encryption_keys WHERE database_id = DB_ID()"

	s.await("encrypting "+s.database, func() error {
		encryptor := s.manager().encryptor

		report := encryptor.Status()
		isCurrent := report != nil && report.PolicyDigest == s.encryption.Digest()
		if !isCurrent || len(report.Pending) > 0 || !encryptor.Encrypted(s.database) {
			return fmt.Errorf("the primary says %+v", report)
		}

		return nil
	})

	for replica := range s.managers {
		s.expectColumn(replica, s.database, key, "3:"+s.encryption.Certificate)
	}
}

func (s *featureStory) encryptBackups() {
	s.askForCertificate()
	s.backups.Encrypt = true
	s.duties = append(s.duties, s.checkEncryptedBackups)

	s.habits = append(s.habits, func(old *oldServer) {
		old.createCertificate()
		old.backupOptions = ", ENCRYPTION (ALGORITHM = AES_256, SERVER CERTIFICATE = brought)"
	})
}

// checkEncryptedBackups waits until a restore of the newest state needs only encrypted files.
func (s *featureStory) checkEncryptedBackups() {
	s.await("encrypting the backups of "+s.database, func() error {
		a, err := archive.Open(s.t.Context(), s.store, s.backups.Archive)
		if err != nil {
			return err
		}

		plan, err := a.Plan(s.t.Context(), archive.Request{Database: s.database})
		for _, step := range plan.Steps {
			if !strings.EqualFold(step.Set.Encryptor, s.encryption.Certificate) {
				return fmt.Errorf("a %s backup has the certificate %q", step.Set.Kind, step.Set.Encryptor)
			}
		}

		return err
	})
}

var encryptCard = []string{
	"CREATE CERTIFICATE cards WITH SUBJECT = 'Cards'",
	"CREATE TABLE dbo.cards (number varbinary(1000))",
	"INSERT dbo.cards VALUES (ENCRYPTBYCERT(CERT_ID('cards'), '4111'))",
}

func (s *featureStory) declareMasterKey() {
	storePassword := func() {
		for _, replica := range []int{s.primary, 1 - s.primary} {
			s.finish(replica, ag.Task{
				Kind: ag.TaskMasterKey,
				MasterKey: &ag.MasterKeyTask{
					Database: s.database,
					Password: anotherPassword,
					Copy:     replica != s.primary,
				},
			})
		}
	}

	storePassword()

	for _, batch := range encryptCard { // the simulator creates no certificate inside a contained group
		s.run(s.primary, "USE "+s.database+"; "+batch)
	}

	s.duties = append(s.duties, storePassword)

	s.habits = append(s.habits, func(old *oldServer) {
		old.exec("CREATE MASTER KEY ENCRYPTION BY PASSWORD = '" + string(anotherPassword) + "'")
		old.exec(encryptCard...)
	})
}

func (s *featureStory) checkMasterKey() {
	const card = "SELECT CONVERT(varchar(20), DECRYPTBYCERT(CERT_ID('cards'), number)) FROM dbo.cards"

	s.expectColumn(s.primary, s.database, card, "4111")
}
