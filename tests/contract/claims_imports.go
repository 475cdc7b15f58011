//go:build !windows

package contract

import (
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// headers returns the rows of RESTORE HEADERONLY, of which there must be n.
func (b *Bench) headers(file string, n int) []mssql.Row {
	r := b.Try(0, tsql.MediaHeaders(file, 0))
	if !r.OK() || len(r.Results[0].Rows) != n {
		b.Stop("expected %d headers in %s: %v", n, file, r)
	}

	return r.Results[0].All()
}

// backupFile returns the content of a file beside those of a chain.
func (r restoring) backupFile(suffix string) []byte {
	content, err := r.b.Servers[0].Read(r.b.ctx, "data/"+r.from+suffix)
	r.b.Must("read the backup", err)

	return content
}

func (r restoring) cut(suffix string, bytes int) {
	r.b.Must("cut the backup", r.b.Servers[0].Write(r.b.ctx, "data/"+r.from+suffix, r.backupFile(suffix)[:bytes]))
}

// statedSize compares the size in the header of a full backup with that of its file.
func statedSize(option string) func(*Bench) Answer {
	return func(b *Bench) Answer {
		r := b.chain(0)
		b.Do(0, "BACKUP DATABASE "+r.from+" TO DISK = N'"+r.base+".bak' WITH FORMAT, "+option)
		row := b.headers(r.base+".bak", 1)[0]
		stated, _ := strconv.ParseInt(row.Text("CompressedBackupSize"), 10, 64)
		stated, size := max(stated, row.Int("CompressedBackupSize")), int64(len(r.backupFile(".bak")))
		near := size >= stated-stated/10-64<<10 && size <= stated+256<<10

		return either(near, "near the size of the file: %t", near)
	}
}

// imports are claims about backup files that come without manifests.
func imports() []Claim {
	const header = documented + "*RESTORE HEADERONLY*"

	return []Claim{
		{
			ID:     "stated-size-compressed",
			Says:   "`CompressedBackupSize` of a compressed backup is about the size of its file",
			Source: header,
			Try:    statedSize("COMPRESSION"),
		},
		{
			ID:          "stated-size",
			Says:        "`CompressedBackupSize` of a backup without compression is about the size of its file",
			Source:      header,
			Try:         statedSize("NO_COMPRESSION"),
			Unsimulated: "only the server of tests/mssqlsim/windows states the true size of such a backup",
		},
		{
			ID:     "start-has-header",
			Says:   "Does RESTORE HEADERONLY show the header of a backup from its first MiB, or its first half?",
			Source: "general knowledge",
			Readings: []Choice{
				{Reading: "no", Setting: "StartHasHeader=false"},
				{Reading: "yes", Setting: "StartHasHeader=true"},
			},
			Try: func(b *Bench) Answer {
				r := b.chain(0)
				r.cut(".bak", min(len(r.backupFile(".bak"))/2, 1<<20))

				file := r.base + ".bak"
				if !b.Try(0, tsql.MediaLabel(file), tsql.MediaHeaders(file, 1)).OK() ||
					b.headers(file, 1)[0].Null("BackupFinishDate") {
					return reads("no", "")
				}

				return reads("yes", "")
			},
		},
		{
			ID:     "stripes-and-sets",
			Says:   "Each stripe alone lists the appended sets with the same GUIDs, and `FILE` chooses one of them",
			Source: header,
			Try: func(b *Bench) Answer {
				r := b.chain(0)
				both := []string{r.base + ".1", r.base + ".2"}
				backUp := "BACKUP LOG " + r.from + " TO DISK = N'" + strings.Join(both, "', DISK = N'") + "'"
				b.Do(0, backUp, "INSERT INTO "+r.from+".dbo.t (v) VALUES (1)", backUp)
				one := b.headers(both[0], 2)
				two := b.headers(both[1], 2)
				guid := func(row mssql.Row) string { return row.Text("BackupSetGUID") }
				same := guid(one[1]) == guid(two[1]) && guid(one[0]) != guid(one[1]) && two[1].Int("Position") == 2
				chosen := b.Try(0, tsql.VerifyBackup(both, 2))

				return either(same && chosen.OK(), "same GUIDs: %t; the second set: %v", same, chosen)
			},
		},
		{
			ID:     "verify-cut-log",
			Says:   "RESTORE VERIFYONLY refuses a log backup without checksums that lacks its last quarter",
			Source: documented + "*RESTORE VERIFYONLY*",
			Try: func(b *Bench) Answer {
				r := b.chain(0)
				b.Do(0, "INSERT INTO "+r.from+".dbo.t (v) VALUES (1)"+strings.Repeat(", (1)", 99),
					"BACKUP LOG "+r.from+" TO DISK = N'"+r.base+".trn' WITH FORMAT, NO_CHECKSUM")
				r.cut(".trn", len(r.backupFile(".trn"))*3/4)
				reply := b.Try(0, tsql.VerifyBackup([]string{r.base + ".trn"}, 1))

				return either(!reply.OK() && !reply.Silent(), "%v", reply)
			},
		},
		{
			ID:     "differential-bridges",
			Says:   "A differential backup can be restored after log backups, in the place of a missing one",
			Source: "general knowledge",
			Try: func(b *Bench) Answer {
				r := b.chain(2)
				b.Do(0, tsql.BackupDifferential(r.from, r.base+".dif"), r.full("NORECOVERY"), r.log(0, "NORECOVERY"))
				reply := b.Try(0, "RESTORE DATABASE "+r.to+" FROM DISK = N'"+r.base+".dif' WITH RECOVERY")

				return either(reply.OK(), "%v", reply)
			},
		},
		{
			ID: "closing-backup",
			Says: "The statement of a cutover leaves its database RESTORING, and its backup has the name and " +
				"`IsForceOffline`; after the undo, the logs continue",
			Source: header,
			Try: func(b *Bench) Answer {
				r := b.chain(0)
				b.Do(0, tsql.CloseSourceManually(r.from, "cutover 1", r.base+"-0.trn"))
				tail, state := b.headers(r.base+"-0.trn", 1)[0], b.Get(0,
					"SELECT state_desc FROM sys.databases WHERE name = N'"+r.from+"'")
				b.Do(0, tsql.OpenSourceManually(r.from), "INSERT INTO "+r.from+".dbo.t (v) VALUES (1)",
					tsql.BackupLog(r.from, r.base+"-1.trn"))
				marked := tail.Bool("IsForceOffline") && tail.Text("BackupName") == "cutover 1"
				reply := b.Try(
					0,
					r.full("NORECOVERY"),
					r.log(0, "NORECOVERY"),
					r.log(1, "RECOVERY"),
					tsql.OpenImported(r.to, true),
				)

				return either(marked && state == "RESTORING" && reply.OK(), "marked: %t; state: %s; restore: %v",
					marked, state, reply)
			},
		},
	}
}
