//go:build linux

package imports

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/filekind"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/foreign"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/backups/backupheader"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// headerTimeout returns the time limit for reading the headers of a backup file. It grows with the file's size, because
// SQL Server reads through a whole compressed file to list its backup sets.
func headerTimeout(fileBytes int64) time.Duration {
	const slowestReadRate = 5 << 20 // bytes a second
	return time.Hour + time.Duration(fileBytes/slowestReadRate)*time.Second
}

const msgNoCertificate = 33111

var (
	// mediaErrors say that a file is cut short or damaged, and chainErrors that its set does not continue the database.
	mediaErrors = []int32{3183, 3189, 3203, 3241, 3242, 3243, 3254, 3256, 3266, 3287}
	chainErrors = []int32{3136, 4305, 4326, 4330}
	// serverErrors are not about a file: the session was ended, the server stops, the spool cannot be
	// opened, or memory is short.
	serverErrors = []int32{596, 701, 3201, 6005}
)

func hasAnyMessage(err error, numbers []int32) bool {
	return slices.ContainsFunc(numbers, mssql.AsError(err).Has)
}

// isAboutFile reports whether SQL Server has refused a statement because of the file that it reads.
func isAboutFile(err error) bool {
	return mssql.IsRefusal(err) && !mssql.AsError(err).IsAboutStatement() && !hasAnyMessage(err, serverErrors)
}

// firstMessageNumber returns the number of SQL Server's first message, or 0. The last message only says that the
// statement has ended.
func firstMessageNumber(err error) int32 {
	if all := mssql.AsError(err).All; len(all) > 0 {
		return all[0]
	}

	return 0
}

func queryRows(ctx context.Context, conn mssql.Conn, batch string) ([]mssql.Row, error) {
	return mssql.Rows(conn.Query(ctx, batch))
}

// readHeaders has SQL Server read the headers of a backup file, and stores them in file. If the file is unusable,
// file.Problem says why, and file.Doubtful marks one that may be a backup all the same. The error is only for a failure
// that is not the file's fault.
func readHeaders(ctx context.Context, conn mssql.Conn, file *foreign.File, spooled spooledFile) error {
	ctx, cancel := context.WithTimeout(ctx, headerTimeout(file.Bytes))
	defer cancel()
	file.Headers = nil
	file.Problem = ""
	file.Doubtful = false
	file.Locked = ""

	// Of a file that is still arriving, only the first backup set can be read.
	position := 1
	if spooled.isComplete {
		position = 0 // All sets are listed.
	}

	// The media label tells which stripe of a backup this file is.
	label, err := queryRows(ctx, conn, tsql.MediaLabel(spooled.path))
	var rows []mssql.Row
	if err == nil && len(label) > 0 {
		file.Stripe = int(label[0].Int("FamilySequenceNumber"))
		file.Stripes = int(label[0].Int("FamilyCount"))
		rows, err = queryRows(ctx, conn, tsql.MediaHeaders(spooled.path, position))
	}

	for i, row := range rows {
		header, finished := parseHeader(row)
		if !finished {
			file.Problem = "has a backup without a readable header: it is cut short, still being written, " +
				"of a newer SQL Server, or protected by a password"
			file.Doubtful = true

			continue
		}

		// A file can have thousands of log backups, and SQL Server may read through the file for each. So only the last
		// one is asked for its certificate, which shows whether the certificate was rotated.
		if header.Kind != chain.Log {
			err = cmp.Or(err, readFileList(ctx, conn, &header, spooled.path))
		} else if i == len(rows)-1 {
			err = cmp.Or(err, readLogCertificate(ctx, conn, &header, spooled.path))
		}

		file.Headers = append(file.Headers, header)
	}

	if err == nil && spooled.isComplete {
		err = verifySetsThatSeemCutShort(ctx, conn, file, spooled.path)
	}

	// Turn an error about the file into its Problem.
	switch {
	case err != nil && !isAboutFile(err):
		return err
	case err == nil && len(rows) > 0: // The headers were read.
	case missingThumbprint(err) != "":
		file.Headers = nil
		file.Doubtful = true
		file.Locked = missingThumbprint(err)
		file.Problem = "is encrypted, and the server lacks the certificate with the thumbprint 0x" + file.Locked
	case spooled.kind == filekind.Unknown && len(label) == 0:
		file.Headers = nil
		file.Problem = "is not a SQL Server backup"
	default:
		file.Headers = nil
		file.Doubtful = true
		file.Problem = fmt.Sprintf("cannot be read (Msg %d): it is cut short, damaged, or of a newer SQL Server",
			firstMessageNumber(err))
	}

	return nil
}

// verifySetsThatSeemCutShort checks the backup sets whose header states more bytes than the file has. If RESTORE
// VERIFYONLY accepts such a set, only the stated size is wrong. The set is then marked Inexact, so that it no longer
// counts as cut short.
func verifySetsThatSeemCutShort(ctx context.Context, conn mssql.Conn, file *foreign.File, path string) error {
	for i := range file.Headers {
		if header := &file.Headers[i]; !header.Inexact && file.IsCutShort(header.Position) {
			_, err := queryRows(ctx, conn, tsql.VerifyBackup([]string{path}, header.Position))
			// A set without its certificate cannot be verified. The certificate is then the obstacle to report.
			header.Inexact = err == nil || missingThumbprint(err) != ""
			if err != nil && !isAboutFile(err) {
				return err
			}
		}
	}

	return nil
}

// parseHeader converts a row of RESTORE HEADERONLY, using only columns that SQL Server 2017 has. isReadable is false if
// the row does not describe a finished backup.
func parseHeader(row mssql.Row) (header foreign.Header, isReadable bool) {
	isReadable = backupheader.Describe(&header.Set, row)

	header.Position = int(row.Int("Position"))
	header.Start = row.Time("BackupStartDate").UTC()
	header.Finish = row.Time("BackupFinishDate").UTC()
	header.Name = row.Text("BackupName")
	header.Source = row.Text("ServerName")
	header.Stored = backupheader.Number(row, "CompressedBackupSize")
	header.Offline = row.Bool("IsForceOffline")
	header.Contained = row.Bool("Containment")
	header.Encryptor = formatThumbprint(row.Bytes("EncryptorThumbprint"))
	header.ReadOnly = row.Bool("IsReadOnly")
	// For these backups, the stated size cannot prove that the file is cut short.
	header.Inexact = row.Bool("Compressed") || row.Bool("IsSnapshot")
	header.Binding = backupheader.GUID(row, "BindingID")

	return header, isReadable
}

func formatThumbprint(b []byte) string { return strings.ToUpper(hex.EncodeToString(b)) }

var thumbprintInMessage = regexp.MustCompile(`0x([0-9A-Fa-f]{40})`)

// missingThumbprint returns the thumbprint of the certificate that a statement has failed for, or "".
func missingThumbprint(err error) string {
	if e := mssql.AsError(err); e.Has(msgNoCertificate) {
		if m := thumbprintInMessage.FindStringSubmatch(e.Message); m != nil {
			return strings.ToUpper(m[1])
		}
	}

	return ""
}

// readLogCertificate sets header.TDE to the thumbprint of a log backup's TDE certificate, if SQL Server tells it. After
// a rotation the backup can also need the earlier certificate, which only its restore shows.
func readLogCertificate(ctx context.Context, conn mssql.Conn, header *foreign.Header, path string) error {
	// Read the file list into a copy, because only the thumbprint is wanted.
	withFiles := *header
	if err := readFileList(ctx, conn, &withFiles, path); err != nil && !isAboutFile(err) {
		return err
	}

	header.TDE = withFiles.TDE

	return nil
}

// readFileList adds to a header what RESTORE FILELISTONLY tells about the database: its size, its special files and its
// TDE certificate. If the server lacks a certificate, only that thumbprint can be learned.
func readFileList(ctx context.Context, conn mssql.Conn, header *foreign.Header, path string) error {
	rows, err := queryRows(ctx, conn, tsql.BackupFiles([]string{path}, header.Position))
	if mssql.AsError(err).Has(msgNoCertificate) {
		// The missing certificate is either that of the backup's own encryption (Encryptor), or that of TDE.
		if thumbprint := missingThumbprint(err); thumbprint != header.Encryptor {
			header.TDE = thumbprint
		}

		return nil
	}

	for _, row := range rows {
		name := row.Text(tsql.FileLogical)

		bytes := backupheader.Number(row, tsql.FileBytes)
		header.DatabaseBytes += bytes
		header.TDE = cmp.Or(header.TDE, formatThumbprint(row.Bytes("TDEThumbprint")))

		switch row.Text(tsql.FileType) {
		case "L": // a transaction log file
			header.LogBytes += bytes
		case "S": // a FILESTREAM or memory-optimized container
			header.Containers = append(header.Containers, name)
		case "F": // a full-text catalog
			header.Catalogs = append(header.Catalogs, name)
		}
	}

	return err
}
