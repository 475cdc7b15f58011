//go:build linux

package serverobjects

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"unicode/utf16"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// awkward are pieces of text that quoting, indenting or an encoding may change.
var awkward = []string{
	"\n", "\r\n", "\r", "\n\n", "\u2028", "\u0085", `\`, "\\\n", "\\\r\n", "\\\r", "\\\\\n\n", "\\\n\\\n", "'", "''",
	"N'", `"`, "[", "]", "]]",
	"--", "/*", "*/", "\nGO\n", "$(x)", "%", "\t", "  ", "😀", "ß", "ｗ", "<&>", "word", ";",
}

// anyText begins with a prefix, ends with a letter, and has about that many UTF-16 units.
func anyText(r *rand.Rand, prefix string, units int) string {
	var b strings.Builder
	b.WriteString(prefix)

	for b.Len() < units-8 {
		b.WriteString(awkward[r.IntN(len(awkward))])
	}

	return b.String() + "z"
}

// exactly is text as an expression that does not depend on the quoting that is tested.
func exactly(text string) string {
	var b []byte
	for _, u := range utf16.Encode([]rune(text)) {
		b = binary.LittleEndian.AppendUint16(b, u)
	}

	return "CONVERT(nvarchar(max), " + tsql.Binary(b) + ")"
}

// withTexts declares the variables @t0, @t1 … for a batch.
func withTexts(batch string, texts ...string) string {
	var b strings.Builder
	for i, text := range texts {
		fmt.Fprintf(&b, "DECLARE @t%d nvarchar(max) = %s;\n", i, exactly(text))
	}

	return b.String() + batch
}

func TestUsersText_IsCopiedByteForByte(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startJobGroup(t)

		type place struct{ query, want string }
		var places []place
		for seed := range uint64(6) {
			r := rand.New(rand.NewPCG(seed, 0)) //nolint:gosec // repeatable on purpose
			text := func(units int) string { return anyText(r, fmt.Sprint("t", seed), units) }
			job := text(100)
			description := text(500)
			step := text(100)
			command := text(2000)
			output := text(150)
			schedule := text(100)
			category := text(100)
			operator := text(100)
			email := text(90)
			message := text(250)

			login := text(100)
			role := text(100)
			if seed == 0 {
				command = text(long.Pick(10_000, 100_000))
			}

			login = strings.ReplaceAll(login, `\`, "/") // that would be a login of Windows
			role = strings.ReplaceAll(role, `\`, "/")
			g.run(0, "CREATE LOGIN "+tsql.Ident(login)+" WITH PASSWORD = N'"+somePassword+"'",
				"CREATE SERVER ROLE "+tsql.Ident(role),
				"ALTER SERVER ROLE "+tsql.Ident(role)+" ADD MEMBER "+tsql.Ident(login),
				withTexts(fmt.Sprintf(`EXEC msdb.dbo.sp_add_category @name = @t6;
EXEC msdb.dbo.sp_add_operator @name = @t7, @email_address = @t8;
EXEC msdb.dbo.sp_add_job @job_name = @t0, @enabled = 0, @description = @t1, @category_name = @t6, @notify_email_operator_name = @t7, @notify_level_email = 2, @owner_login_name = @t10;
EXEC msdb.dbo.sp_add_jobstep @job_name = @t0, @step_name = @t2, @command = @t3, @output_file_name = @t4;
EXEC msdb.dbo.sp_add_jobschedule @job_name = @t0, @name = @t5, @freq_type = 64;
EXEC sys.sp_addmessage @msgnum = %d, @severity = 16, @msgtext = @t9`, 50001+seed), job, description, step, command,
					output, schedule, category, operator, email, message, login))
			of := func(column, table, key, want string) {
				places = append(places, place{
					query: fmt.Sprintf("SELECT MAX(%s) FROM %s WHERE %s LIKE N't%d%%'", column, table, key, seed),
					want:  want,
				})
			}
			of("name", "msdb.dbo.sysjobs", "name", job)
			of("description", "msdb.dbo.sysjobs", "name", description)
			of("SUSER_SNAME(owner_sid)", "msdb.dbo.sysjobs", "name", login)
			of("step_name", "msdb.dbo.sysjobsteps", "step_name", step)
			of("command", "msdb.dbo.sysjobsteps", "step_name", command)
			of("output_file_name", "msdb.dbo.sysjobsteps", "step_name", output)
			of("name", "msdb.dbo.sysschedules", "name", schedule)
			of("name", "msdb.dbo.syscategories", "name", category)
			of("name", "msdb.dbo.sysoperators", "name", operator)
			of("email_address", "msdb.dbo.sysoperators", "name", email)
			of("text", "sys.messages", "text", message)
			of("name", "sys.server_principals", "type = 'S' AND name", login)
			of("name", "sys.server_principals", "type = 'R' AND name", role)
		}

		same := func(i int, when string) {
			t.Helper()

			for _, p := range places {
				if got := g.ask(i, p.query); got != p.want {
					t.Fatalf("%s, on ag1-%d: %s\n got %.300q\nwant %.300q", when, i, p.query, got, p.want)
				}
			}
		}
		same(0, "as written")
		g.jobsUntil("the copies are there", func() bool {
			return g.carried() && g.ask(1, "SELECT COUNT(*) FROM msdb.dbo.sysjobs") == "6"
		})
		same(1, "copied")

		// A copy that exists is changed by other statements than those that create one.
		g.move(0, 1)
		g.run(1,
			"DECLARE @job sysname = (SELECT name FROM msdb.dbo.sysjobs WHERE name LIKE N't0%'); "+
				"EXEC msdb.dbo.sp_update_job @job_name = @job, @notify_level_email = 3")
		g.jobsUntil("the former primary follows", func() bool {
			return g.ask(0, "SELECT MAX(notify_level_email) FROM msdb.dbo.sysjobs") == "3"
		})
		same(0, "after a switchover")
	})
}

func TestUsersText_OfAnApplicationsLoginArrivesByteForByte(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := startApplicationServer(t)
		for seed := range uint64(8) {
			r := rand.New(rand.NewPCG(seed, 1)) //nolint:gosec // repeatable on purpose
			text := func() string { return anyText(r, fmt.Sprint("T", seed, "!"), 100) }
			login := strings.ReplaceAll(text(), `\`, "/")
			database := text()
			role := text()
			s.run(tsql.CreateDatabase("", database, tsql.NewDatabase{}),
				"USE "+tsql.Ident(database)+"; CREATE ROLE "+tsql.Ident(role)+"; USE [master]")

			want := ag.LoginTask{Name: login, Databases: []ag.LoginDatabase{{Name: database, Roles: []string{role}}}}
			for range 2 { // created, then changed
				want.EarlierPasswords, want.Password = []ag.Password{want.Password}, ag.Password(text())

				got := s.done(want).Rights.Databases
				if len(got) != 1 {
					t.Fatalf("seed %d: databases %q, want one", seed, got)
				}

				if got[0].Name != database {
					t.Fatalf("seed %d: database %q, want %q", seed, got[0].Name, database)
				}

				if len(got[0].Roles) != 1 || got[0].Roles[0] != role {
					t.Fatalf("seed %d: roles %q, want only %q", seed, got[0].Roles, role)
				}

				s.has(login, withTexts("SELECT name FROM sys.sql_logins WHERE PWDCOMPARE(@t0, password_hash) = 1",
					string(want.Password)))
			}
		}
	})
}
