//go:build !windows

package contract

import (
	"bytes"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// damageClaims returns the claims on which the cure and the replacement of a damaged database relies.
func damageClaims() []Claim {
	return []Claim{
		{
			ID: "simple-cures-damaged-log",
			Says: "With a damaged log (3049), a full backup and CHECKDB succeed; after SIMPLE, CHECKPOINT, FULL and " +
				"a differential backup, log backups succeed too, and no row is lost",
			Source:    "FG 9.8",
			Dedicated: true,
			Try: func(b *Bench) Answer {
				db := b.NewDatabase(0)
				backUp := func(what, file, options string) string {
					return "BACKUP " + what + " " + db + " TO DISK = " + tsql.Literal(b.filePath(0, db+file)) +
						" WITH CHECKSUM" + options
				}

				b.damageLog(db)
				b.Do(0, "INSERT INTO "+db+".dbo.t VALUES (1)")

				cure := b.TryInSession(0,
					backUp("DATABASE", "-before.bak", ", COPY_ONLY"),
					tsql.CheckDatabaseManually(db),
					tsql.RestartLogChainManually(db),
					backUp("DATABASE", "-after.bak", ", DIFFERENTIAL"),
					backUp("LOG", "-after.trn", ""))
				rows := b.GetInt(0, "SELECT COUNT(*) FROM "+db+".dbo.t")

				return holdsIf(cure.OK() && rows == 1, "%v; %d of 1 rows", cure, rows)
			},
		},
		{
			ID:        "rename-with-damaged-log",
			Says:      "Can a database with a damaged log (3049) leave its group, be renamed and made read-only?",
			Source:    noSource,
			Dedicated: true,
			Readings:  []Choice{{Reading: "yes", Setting: ""}, {Reading: "no", Setting: ""}},
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Databases: 1})
				old, staged := group.Databases[0], b.NewDatabase(0)
				replacement := tsql.Replacement{
					Group:      group.Name,
					Name:       old,
					StagedName: staged,
					KeptName:   b.UniqueName("kept"),
					OldGUID:    b.recoveryStatus(0, old, "database_guid"),
					NewGUID:    b.recoveryStatus(0, staged, "database_guid"),
				}
				b.damageLog(old)

				swap := b.TryInSession(0, replacement.Swap(time.Time{}))
				if swap.Refused() {
					return answerWith("no", "%v", swap)
				}

				b.MustAccept("the swap", swap)

				return answerWith("yes", "it is then %s", b.databaseState(0, replacement.KeptName))
			},
		},
		{
			ID:          "drop-with-snapshot",
			Says:        "DROP DATABASE is refused with 3709 while a snapshot names the database in source_database_id",
			Source:      docsPage + "DROP DATABASE",
			Dedicated:   true,
			Unsimulated: "it has no database snapshots",
			Try: func(b *Bench) Answer {
				db, snapshot := b.NewDatabase(0), b.UniqueName("snapshot")
				file := "(NAME = " + db + ", FILENAME = " + tsql.Literal(b.filePath(0, snapshot+".ss")) + ")"
				b.MustAccept("the snapshot", b.Try(0, "CREATE DATABASE "+snapshot+" ON "+file+" AS SNAPSHOT OF "+db))

				listed := b.GetInt(0,
					"SELECT COUNT(*) FROM sys.databases WHERE source_database_id = DB_ID("+tsql.Literal(db)+")")
				drop := b.Try(0, "DROP DATABASE "+db)

				return holdsIf(listed == 1 && drop.HasError(3709), "%d listed; %v", listed, drop)
			},
		},
		{
			ID:          "drop-pending-files",
			Says:        "Does DROP DATABASE leave files of a database that is RECOVERY_PENDING?",
			Source:      docsPage + "DROP DATABASE, which says so only of offline databases and files",
			Dedicated:   true,
			Unsimulated: "a database has no files of its own",
			Readings:    []Choice{{Reading: "yes", Setting: ""}, {Reading: "no", Setting: ""}},
			Try: func(b *Bench) Answer {
				db := b.NewDatabase(0)
				hasFile := func(suffix string) bool { return b.hasFile(0, "data", db+suffix) }

				b.damageDatabase(db)

				if state := b.databaseState(0, db); state != "RECOVERY_PENDING" {
					b.Abort("the database is %s", state)
				}

				if !hasFile(".mdf") || !hasFile("_log.ldf") {
					b.Abort("the database's files are not in the data folder")
				}

				b.Do(0, "DROP DATABASE "+db)

				if data, log := hasFile(".mdf"), hasFile("_log.ldf"); data || log {
					return answerWith("yes", "data file: %t; log file: %t", data, log)
				}

				return answerWith("no", "")
			},
		},
	}
}

// damageLog makes the log backups of a database of server 0 fail with Msg 3049, while the database stays ONLINE.
func (b *Bench) damageLog(database string) {
	if !b.Try(0, "EXEC mssqlsim.fault @kind = N'damagelog', @database = N'"+database+"'").OK() {
		b.overwriteLogRecord(database)
	}

	backup := b.Try(0, tsql.BackupLog(database, b.filePath(0, database+".trn")))
	if state := b.databaseState(0, database); !backup.HasError(3049) || state != "ONLINE" {
		b.Abort("after the damage the database is %s, and BACKUP LOG: %v", state, backup)
	}
}

// overwriteLogRecord inserts a long row on server 0, and overwrites part of it with zeros in the log file. A checkpoint
// lies after the row, so only a log backup needs that part. The file is rewritten while the database is idle.
func (b *Bench) overwriteLogRecord(database string) {
	const largestSector = 4096

	b.MustAccept("the long row", b.TryInSession(0, tsql.Open(database),
		"CREATE TABLE dbo.filler (v char(8000))", "INSERT INTO dbo.filler VALUES (REPLICATE('x', 8000))", "CHECKPOINT"))

	file := "data/" + database + "_log.ldf"
	log, err := b.Servers[0].Read(b.ctx, file)
	b.Must("read the log file", err)

	// The log has a mark in each sector, so the row is not there in one piece.
	start := bytes.Index(log, bytes.Repeat([]byte("x"), 256))
	if start < 0 {
		b.Abort("the log file lacks the row")
	}

	copy(log[start:], make([]byte, largestSector))
	b.Must("write the log file", b.Servers[0].Write(b.ctx, file, log))
}
