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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// headerTimeout bounds the statements about a file. To list all sets, SQL Server reads through a
// compressed one, and shows no progress.
func headerTimeout(bytes int64) time.Duration {
	const slowest = 5 << 20 // bytes a second
	return time.Hour + time.Duration(bytes/slowest)*time.Second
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
	return err != nil && mssql.AsError(err).Kind == ag.ErrMsg && !hasAnyMessage(err, serverErrors)
}

// firstMessageNumber is that of SQL Server's first message. The last one only says that the statement has ended.
func firstMessageNumber(err error) int32 {
	if all := mssql.AsError(err).All; len(all) > 0 {
		return all[0]
	}

	return 0
}

func queryRows(ctx context.Context, c mssql.Conn, batch string) ([]mssql.Row, error) {
	return mssql.Rows(c.Query(ctx, batch))
}

// readHeaders fills a file's label and headers, or its problem. Of a file that is not whole it reads the first set.
func readHeaders(ctx context.Context, c mssql.Conn, f *foreign.File, file spooledFile) error {
	ctx, cancel := context.WithTimeout(ctx, headerTimeout(f.Bytes))
	defer cancel()
	f.Headers = nil
	f.Problem = ""
	f.Doubtful = false
	f.Locked = ""

	position := 1
	if file.isComplete {
		position = 0
	}

	label, err := queryRows(ctx, c, tsql.MediaLabel(file.path))
	var rows []mssql.Row
	if err == nil && len(label) > 0 {
		f.Stripe, f.Stripes = int(label[0].Int("FamilySequenceNumber")), int(label[0].Int("FamilyCount"))
		rows, err = queryRows(ctx, c, tsql.MediaHeaders(file.path, position))
	}

	for i, row := range rows {
		h, finished := parseHeader(row)
		if !finished {
			f.Problem = "has a backup without a readable header: it is cut short, still being written, " +
				"of a newer SQL Server, or protected by a password"
			f.Doubtful = true

			continue
		}

		// A file can have thousands of logs, and SQL Server may read through it for each. The last shows a rotation.
		if h.Kind != chain.Log {
			err = cmp.Or(err, readFiles(ctx, c, &h, file.path))
		} else if i == len(rows)-1 {
			err = cmp.Or(err, readLogCertificate(ctx, c, &h, file.path))
		}

		f.Headers = append(f.Headers, h)
	}

	if err == nil && file.isComplete {
		err = verifyShort(ctx, c, f, file.path)
	}

	switch {
	case err != nil && !isAboutFile(err):
		return err
	case err == nil && len(rows) > 0:
	case missingThumbprint(err) != "":
		f.Headers, f.Doubtful, f.Locked = nil, true, missingThumbprint(err)
		f.Problem = "is encrypted, and the server lacks the certificate with the thumbprint 0x" + f.Locked
	case file.kind == filekind.Unknown && len(label) == 0:
		f.Headers = nil
		f.Problem = "is not a SQL Server backup"
	default:
		f.Headers = nil
		f.Doubtful = true
		f.Problem = fmt.Sprintf("cannot be read (Msg %d): it is cut short, damaged, or of a newer SQL Server",
			firstMessageNumber(err))
	}

	return nil
}

// verifyShort lets SQL Server decide about the sets that state more bytes than a whole file has. Without a set's
// certificate it cannot, and the certificate is then the obstacle.
func verifyShort(ctx context.Context, c mssql.Conn, f *foreign.File, path string) error {
	for i := range f.Headers {
		if h := &f.Headers[i]; !h.Inexact && f.Short(h.Position) {
			_, err := queryRows(ctx, c, tsql.VerifyBackup([]string{path}, h.Position))
			h.Inexact = err == nil || missingThumbprint(err) != ""
			if err != nil && !isAboutFile(err) {
				return err
			}
		}
	}

	return nil
}

// parseHeader reads a row of RESTORE HEADERONLY. Only columns that SQL Server 2017 has are used.
func parseHeader(row mssql.Row) (h foreign.Header, finished bool) {
	finished = backupheader.Describe(&h.Set, row)
	h.Position, h.Start, h.Finish = int(row.Int("Position")), row.Time("BackupStartDate").UTC(),
		row.Time("BackupFinishDate").UTC()
	h.Name, h.Source, h.Stored = row.Text("BackupName"), row.Text("ServerName"),
		backupheader.Number(row, "CompressedBackupSize")
	h.Offline, h.Contained, h.Encryptor = row.Bool("IsForceOffline"), row.Bool("Containment"),
		formatThumbprint(row.Bytes("EncryptorThumbprint"))
	h.ReadOnly, h.Inexact = row.Bool("IsReadOnly"), row.Bool("Compressed") || row.Bool("IsSnapshot")
	h.Binding = backupheader.GUID(row, "BindingID")

	return h, finished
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

// readLogCertificate adds the TDE certificate of a log backup, if SQL Server tells it. The log can also need the
// certificate from before a rotation, which only its restore shows.
func readLogCertificate(ctx context.Context, c mssql.Conn, h *foreign.Header, path string) error {
	withFiles := *h
	if err := readFiles(ctx, c, &withFiles, path); err != nil && !isAboutFile(err) {
		return err
	}

	h.TDE = withFiles.TDE

	return nil
}

// readFiles adds what RESTORE FILELISTONLY tells. Without the certificate of an encrypted set, that is
// only its thumbprint.
func readFiles(ctx context.Context, c mssql.Conn, h *foreign.Header, path string) error {
	rows, err := queryRows(ctx, c, tsql.BackupFiles([]string{path}, h.Position))
	if mssql.AsError(err).Has(msgNoCertificate) {
		if thumbprint := missingThumbprint(err); thumbprint != h.Encryptor {
			h.TDE = thumbprint
		}

		return nil
	}

	for _, row := range rows {
		name := row.Text(tsql.FileLogical)

		bytes := backupheader.Number(row, tsql.FileBytes)
		h.DatabaseBytes, h.TDE = h.DatabaseBytes+bytes, cmp.Or(h.TDE, formatThumbprint(row.Bytes("TDEThumbprint")))
		switch row.Text(tsql.FileType) {
		case "L":
			h.LogBytes += bytes
		case "S":
			h.Containers = append(h.Containers, name)
		case "F":
			h.Catalogs = append(h.Catalogs, name)
		}
	}

	return err
}
