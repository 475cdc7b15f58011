//go:build !windows

package contract

import (
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// readBackupHeaders returns the rows of RESTORE HEADERONLY, of which there must be n.
func (b *Bench) readBackupHeaders(file string, n int) []mssql.Row {
	r := b.Try(0, tsql.MediaHeaders(file, 0))
	if !r.OK() || len(r.Results[0].Rows) != n {
		b.Abort("expected %d headers in %s: %v", n, file, r)
	}

	return r.Results[0].All()
}

// tryStatedSize returns an experiment that compares the size in the header of a full backup with the size of its file.
func tryStatedSize(option string) func(*Bench) Answer {
	return func(b *Bench) Answer {
		chain := b.newBackupChain(0)
		b.Do(0, "BACKUP DATABASE "+chain.source+" TO DISK = N'"+chain.stem+".bak' WITH FORMAT, "+option)
		row := b.readBackupHeaders(chain.stem+".bak", 1)[0]
		stated, _ := strconv.ParseInt(row.Text("CompressedBackupSize"), 10, 64)
		stated = max(stated, row.Int("CompressedBackupSize"))
		size := int64(len(chain.readFile(".bak")))

		// The file may be up to 10% and 64 KiB smaller than stated, or up to 256 KiB larger.
		near := size >= stated-stated/10-64<<10 && size <= stated+256<<10

		return holdsIf(near, "near the size of the file: %t", near)
	}
}

// importClaims returns the claims about backup files that come without manifests.
func importClaims() []Claim {
	const header = docsPage + "*RESTORE HEADERONLY*"

	return []Claim{
		{
			ID:     "stated-size-compressed",
			Says:   "`CompressedBackupSize` of a compressed backup is about the size of its file",
			Source: header,
			Try:    tryStatedSize("COMPRESSION"),
		},
		{
			ID:          "stated-size",
			Says:        "`CompressedBackupSize` of a backup without compression is about the size of its file",
			Source:      header,
			Try:         tryStatedSize("NO_COMPRESSION"),
			Unsimulated: "only the server of tests/mssqlsim/windows states the true size of such a backup",
		},
		{
			ID:     "start-has-header",
			Says:   "Does RESTORE HEADERONLY show the header of a backup from its first MiB, or its first half?",
			Source: "FG 9.3",
			Readings: []Choice{
				{Reading: "no", Setting: "StartHasHeader=false"},
				{Reading: "yes", Setting: "StartHasHeader=true"},
			},
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				chain.truncateFile(".bak", min(len(chain.readFile(".bak"))/2, 1<<20))

				file := chain.stem + ".bak"
				if !b.Try(0, tsql.MediaLabel(file), tsql.MediaHeaders(file, 1)).OK() ||
					b.readBackupHeaders(file, 1)[0].Null("BackupFinishDate") {
					return answerWith("no", "")
				}

				return answerWith("yes", "")
			},
		},
		{
			ID:     "stripes-and-sets",
			Says:   "Each stripe alone lists the appended sets with the same GUIDs, and `FILE` chooses one of them",
			Source: header,
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				both := []string{chain.stem + ".1", chain.stem + ".2"}
				backUp := "BACKUP LOG " + chain.source + " TO DISK = N'" + strings.Join(both, "', DISK = N'") + "'"
				b.Do(0, backUp, "INSERT INTO "+chain.source+".dbo.t (v) VALUES (1)", backUp)
				one := b.readBackupHeaders(both[0], 2)
				two := b.readBackupHeaders(both[1], 2)
				guid := func(row mssql.Row) string { return row.Text("BackupSetGUID") }
				same := guid(one[1]) == guid(two[1]) && guid(one[0]) != guid(one[1]) && two[1].Int("Position") == 2
				chosen := b.Try(0, tsql.VerifyBackup(both, 2))

				return holdsIf(same && chosen.OK(), "same GUIDs: %t; the second set: %v", same, chosen)
			},
		},
		{
			ID:     "verify-cut-log",
			Says:   "RESTORE VERIFYONLY refuses a log backup without checksums that lacks its last quarter",
			Source: docsPage + "*RESTORE VERIFYONLY*",
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				b.Do(0, "INSERT INTO "+chain.source+".dbo.t (v) VALUES (1)"+strings.Repeat(", (1)", 99),
					"BACKUP LOG "+chain.source+" TO DISK = N'"+chain.stem+".trn' WITH FORMAT, NO_CHECKSUM")
				chain.truncateFile(".trn", len(chain.readFile(".trn"))*3/4)
				reply := b.Try(0, tsql.VerifyBackup([]string{chain.stem + ".trn"}, 1))

				return holdsIf(reply.Refused(), "%v", reply)
			},
		},
		{
			ID:     "differential-bridges",
			Says:   "A differential backup can be restored after log backups, in the place of a missing one",
			Source: "FG 9.10",
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(2)
				b.Do(0, tsql.BackupDifferential(chain.source, chain.stem+".dif"), chain.restoreFullSQL("NORECOVERY"),
					chain.restoreLogSQL(0, "NORECOVERY"))
				reply := b.Try(0, "RESTORE DATABASE "+chain.target+" FROM DISK = N'"+chain.stem+".dif' WITH RECOVERY")

				return holdsIf(reply.OK(), "%v", reply)
			},
		},
		{
			ID: "closing-backup",
			Says: "The statement of a cutover leaves its database RESTORING, and its backup has the name and " +
				"`IsForceOffline`; after the undo, the logs continue",
			Source: header,
			Try: func(b *Bench) Answer {
				chain := b.newBackupChain(0)
				b.Do(0, tsql.CloseSourceManually(chain.source, "cutover 1", chain.stem+"-0.trn"))
				tail := b.readBackupHeaders(chain.stem+"-0.trn", 1)[0]
				state := b.Get(0, "SELECT state_desc FROM sys.databases WHERE name = N'"+chain.source+"'")
				b.Do(0, tsql.OpenSourceManually(chain.source), "INSERT INTO "+chain.source+".dbo.t (v) VALUES (1)",
					tsql.BackupLog(chain.source, chain.stem+"-1.trn"))
				marked := tail.Bool("IsForceOffline") && tail.Text("BackupName") == "cutover 1"
				reply := b.Try(
					0,
					chain.restoreFullSQL("NORECOVERY"),
					chain.restoreLogSQL(0, "NORECOVERY"),
					chain.restoreLogSQL(1, "RECOVERY"),
					tsql.OpenImported(chain.target, true /* writable */),
				)

				return holdsIf(marked && state == "RESTORING" && reply.OK(), "marked: %t; state: %s; restore: %v",
					marked, state, reply)
			},
		},
	}
}
