package tsql

import (
	"encoding/binary"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf16"
)

// Script describes a restore that a person runs with any client, on a server that no operator manages.
type Script struct {
	// Database and Folder are the first values of the variables that the person can change.
	Database, Folder string
	// Comments are the first lines of the script.
	Comments []string
	Steps    []ScriptStep
	// LogUTCOffset is the number of minutes by which the StopAt of the last step is ahead of UTC.
	LogUTCOffset int
	// HadBroker is true if Service Broker was on in the source.
	HadBroker bool
}

// ScriptStep is one backup of a [Script].
type ScriptStep struct {
	Log bool
	// Files are the stripes of the backup, without their folder. Their names have neither ' nor |.
	Files []string
	// FirstLSN is in decimal digits.
	FirstLSN string
	// StopAt is a local time of the server that wrote the log, or empty.
	StopAt string
}

// RestoreScript returns one batch that creates a database from backup files. It ends at the first error, and refuses a
// name that is taken. It is plain ASCII without the syntax of sqlcmd, so every client sends it as it is.
func RestoreScript(script Script) string {
	var text strings.Builder
	for _, comment := range script.Comments {
		text.WriteString("-- " + notInComments.ReplaceAllString(comment, "?") + "\n")
	}

	fmt.Fprintf(&text, scriptSettings, scriptText(script.Folder), scriptText(script.Database), script.LogUTCOffset)

	for i, step := range script.Steps {
		kind := "DATABASE"
		if step.Log {
			kind = "LOG"
		}

		fmt.Fprintf(&text, "INSERT @backups VALUES (%d, %s, %s, %s, %s);\n", i+1, Literal(kind),
			scriptText(strings.Join(step.Files, "|")), scriptText(step.FirstLSN), scriptText(step.StopAt))
	}

	text.WriteString(scriptBody)

	if script.HadBroker {
		text.WriteString(scriptBrokerNote)
	}

	return text.String()
}

// scriptBrokerNote only prints its statement, because a copy must not deliver the messages of its source.
const scriptBrokerNote = `
IF EXISTS (SELECT 1 FROM sys.databases WHERE database_id = DB_ID(@database) AND is_broker_enabled = 0)
  PRINT N'Service Broker was on in the source, and is off here. If this database replaces the source, run: '
    + N'ALTER DATABASE ' + QUOTENAME(@database) + N' SET ENABLE_BROKER WITH ROLLBACK IMMEDIATE';
`

var (
	notInComments = regexp.MustCompile(`[^A-Za-z0-9 .,:;()+_-]`)
	// scriptTextPart matches a run of printable ASCII without $, or any one other character.
	scriptTextPart = regexp.MustCompile(`(?s)([ -#%-~]+)|.`)
)

// scriptText returns an expression for a text in a file that sqlcmd reads. [Literal] is not enough there: sqlcmd
// replaces $(name) also within quotes, looks for commands at the start of lines, and on Windows reads the file in the
// console's code page. So all but printable ASCII, and $ too, is written as a number.
func scriptText(text string) string {
	var parts []string
	for _, match := range scriptTextPart.FindAllStringSubmatch(text, -1) {
		if plain := match[1]; plain != "" {
			parts = append(parts, Literal(plain))
		} else {
			parts = append(parts, characterByNumber([]rune(match[0])[0]))
		}
	}

	if len(parts) == 0 {
		return Literal("")
	}

	return strings.Join(parts, " + ")
}

// characterByNumber returns an expression for one character. NCHAR takes numbers above 65535 only in some collations.
func characterByNumber(char rune) string {
	if utf16.RuneLen(char) == 1 {
		return fmt.Sprintf("NCHAR(%d)", char)
	}

	var pair []byte
	for _, unit := range utf16.AppendRune(nil, char) {
		pair = binary.LittleEndian.AppendUint16(pair, unit)
	}

	return "CONVERT(nvarchar(2), " + Binary(pair) + ")"
}

const scriptSettings = `
-- The folder of the backup files, as the server sees it. The account of SQL Server must be able to read them.
DECLARE @folder nvarchar(4000) = %s;
-- The name of the new database. The script refuses a name that is taken.
DECLARE @database sysname = %s;
-- The folders for its files.
DECLARE @dataFolder nvarchar(4000) = CONVERT(nvarchar(4000), SERVERPROPERTY('InstanceDefaultDataPath'));
DECLARE @logFolder nvarchar(4000) = CONVERT(nvarchar(4000), SERVERPROPERTY('InstanceDefaultLogPath'));

-- Nothing below needs a change. stop_at is in the local time of the server that wrote the log.
SET NOCOUNT ON;
USE master;

DECLARE @logUTCOffset int = %d;
DECLARE @backups TABLE (step int PRIMARY KEY, kind nvarchar(8), files nvarchar(max), first_lsn numeric(25, 0),
  stop_at nvarchar(30));
`

// scriptBody restores the rows of @backups. It asks each backup for the files of the database, because no manifest has
// them, and a later backup can add some. The columns of RESTORE FILELISTONLY are those since SQL Server 2016.
// It has no TRY block, within which a restore that upgrades a database can fail for a mere warning.
//
// A script cannot see message 4322, which asks for the next log. So a log with STOPAT is restored WITH RECOVERY, and
// the database opens only if the moment lies in that log (FG 9.7).
const scriptBody = `
DECLARE @listed TABLE (LogicalName nvarchar(128), PhysicalName nvarchar(260), Type char(1),
  FileGroupName nvarchar(128), Size numeric(20, 0), MaxSize numeric(20, 0), FileId bigint, CreateLSN numeric(25, 0),
  DropLSN numeric(25, 0), UniqueId uniqueidentifier, ReadOnlyLSN numeric(25, 0), ReadWriteLSN numeric(25, 0),
  BackupSizeInBytes bigint, SourceBlockSize int, FileGroupId int, LogGroupGUID uniqueidentifier,
  DifferentialBaseLSN numeric(25, 0), DifferentialBaseGUID uniqueidentifier, IsReadOnly bit, IsPresent bit,
  TDEThumbprint varbinary(32), SnapshotUrl nvarchar(360));
DECLARE @placed TABLE (id bigint, name nvarchar(128));
DECLARE @step int = 1, @kind nvarchar(8), @files nvarchar(max), @firstLSN numeric(25, 0), @stopAt nvarchar(30) = N'';
DECLARE @disk nvarchar(max), @from nvarchar(max), @options nvarchar(max), @statement nvarchar(max);
DECLARE @fileId bigint, @logical nvarchar(128), @path nvarchar(4000), @prefix nvarchar(60), @error int;
DECLARE @isOpen bit = 0, @keepsCapture bit = 1, @ownUTCOffset int = DATEDIFF(minute, GETUTCDATE(), GETDATE());

IF DB_ID(@database) IS NOT NULL
  THROW 50000, N'A database of that name exists. Change @database, or drop what a failed run has left.', 1;
IF @folder IS NULL OR @database IS NULL OR @dataFolder IS NULL OR @logFolder IS NULL
  THROW 50000, N'Set @folder, @database, @dataFolder and @logFolder at the top of the script.', 1;

IF RIGHT(@folder, 1) NOT IN (N'/', N'\')
  SET @folder += CASE WHEN LEFT(@folder, 1) = N'/' THEN N'/' ELSE N'\' END;
IF RIGHT(@dataFolder, 1) NOT IN (N'/', N'\')
  SET @dataFolder += CASE WHEN LEFT(@dataFolder, 1) = N'/' THEN N'/' ELSE N'\' END;
IF RIGHT(@logFolder, 1) NOT IN (N'/', N'\')
  SET @logFolder += CASE WHEN LEFT(@logFolder, 1) = N'/' THEN N'/' ELSE N'\' END;

SET @disk = N'DISK = N''' + REPLACE(@folder, N'''', N'''''');
-- The new files get names that no other database has.
SET @prefix = CASE WHEN @database LIKE N'%[^-_0-9a-zA-Z]%' THEN N'restored' ELSE LEFT(@database, 40) END
  + N'_' + LEFT(CONVERT(nvarchar(36), NEWID()), 8) + N'_';

-- Without KEEP_CDC the tables of change data capture are dropped. Express and Web lack that feature.
IF LEFT(CONVERT(nvarchar(128), SERVERPROPERTY('Edition')), 3) IN (N'Exp', N'Web')
BEGIN
  PRINT N'This edition has no change data capture. If the backup has its tables, they are not kept.';
  SET @keepsCapture = 0;
END;

WHILE @isOpen = 0 AND EXISTS (SELECT 1 FROM @backups WHERE step = @step)
BEGIN
  SELECT @kind = kind, @files = files, @firstLSN = first_lsn, @stopAt = stop_at FROM @backups WHERE step = @step;

  -- In spite of RECOVERY, a log that ends before STOPAT leaves the database ready for the next one.
  SET @options = N'NORECOVERY';
  IF @stopAt <> N''
    SET @options = N'RECOVERY, STOPAT = N''' + REPLACE(@stopAt, N'''', N'''''') + N'''';
  IF @stopAt <> N'' AND @keepsCapture = 1
    SET @options += N', KEEP_CDC';
  IF @kind = N'DATABASE'
    SET @options += N', STATS = 10';

  PRINT @files;
  SET @from = N' FROM ' + @disk + REPLACE(@files, N'|', N''', ' + @disk) + N'''';
  SET @statement = N'RESTORE FILELISTONLY' + @from;
  DELETE @listed;
  INSERT @listed EXEC (@statement);
  IF NOT EXISTS (SELECT 1 FROM @listed)
    THROW 50000, N'The server cannot read this backup. Check @folder, the rights on it, and the certificates.', 1;

  DELETE @listed WHERE DropLSN > 0 AND DropLSN < @firstLSN;

  -- Each file that this backup adds to the database is moved.
  WHILE EXISTS (SELECT 1 FROM @listed)
  BEGIN
    SELECT TOP (1) @fileId = FileId, @logical = LogicalName,
      @path = CASE Type WHEN 'L' THEN @logFolder ELSE @dataFolder END + @prefix + CONVERT(nvarchar(20), FileId)
        + CASE WHEN Type = 'L' THEN N'.ldf' WHEN Type <> 'D' THEN N'' WHEN FileId = 1 THEN N'.mdf' ELSE N'.ndf' END
      FROM @listed ORDER BY FileId;

    IF NOT EXISTS (SELECT 1 FROM @placed WHERE id = @fileId AND name = @logical)
    BEGIN
      SET @options += N', MOVE N''' + REPLACE(@logical, N'''', N'''''')
        + N''' TO N''' + REPLACE(@path, N'''', N'''''') + N'''';
      INSERT @placed VALUES (@fileId, @logical);
    END;

    DELETE @listed WHERE FileId = @fileId AND LogicalName = @logical;
  END;

  SET @statement = N'RESTORE ' + @kind + N' ' + QUOTENAME(@database) + @from + N' WITH ' + @options
    + N'; SET @error = @@ERROR;';
  SET @error = -1;
  EXEC sys.sp_executesql @statement, N'@error int OUTPUT', @error OUTPUT;
  IF @error <> 0
    THROW 50000, N'The restore has failed. Drop the unfinished database before you run the script again.', 1;

  IF EXISTS (SELECT 1 FROM sys.databases WHERE database_id = DB_ID(@database) AND state_desc <> N'RESTORING')
    SET @isOpen = 1;

  SET @step += 1;
END;

-- The logs cover the moment. If the server has not stopped in them, they have no later commit, unless it has read
-- STOPAT in a time zone of its own, in which that is a later moment.
IF @isOpen = 0 AND @stopAt <> N'' AND @ownUTCOffset < @logUTCOffset
BEGIN
  PRINT N'Either nothing was committed after the moment, or this server has read STOPAT in its own time zone. '
    + N'Restore on a server in the time zone of the backups, or open the database and check its newest rows: '
    + N'RESTORE DATABASE ' + QUOTENAME(@database) + N' WITH RECOVERY'
    + CASE WHEN @keepsCapture = 1 THEN N', KEEP_CDC' ELSE N'' END;
  THROW 50000, N'The database is restored but not opened, because it may have commits after the moment.', 1;
END;

IF @isOpen = 0 AND @keepsCapture = 0
  RESTORE DATABASE @database WITH RECOVERY;
IF @isOpen = 0 AND @keepsCapture = 1
  RESTORE DATABASE @database WITH RECOVERY, KEEP_CDC;

IF @stopAt <> N'' AND @ownUTCOffset <> @logUTCOffset
  PRINT N'This server is not in the time zone of the backups. Check that the newest rows are those of the moment.';

IF EXISTS (SELECT 1 FROM sys.databases WHERE database_id = DB_ID(@database) AND is_cdc_enabled = 1)
  PRINT N'The database has change data capture, so its transaction log grows until a capture job runs. '
    + N'Check that with sys.sp_cdc_help_jobs, and create the jobs with sys.sp_cdc_add_job.';
`
