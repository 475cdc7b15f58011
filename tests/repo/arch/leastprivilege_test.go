package arch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// intoDatabase is T-SQL that makes a user's database the current one, runs text or names an object in one, or is an
// event for its DDL triggers whatever the current database is. Catalog views run no code of users.
var intoDatabase = regexp.MustCompile(
	`(?:^|[\s;'])USE(?:$|\s+$|\s+\[|\s+%)|sp_executesql|\bEXEC(?:UTE)? ?\(|ALTER AUTHORIZATION ON DATABASE|(?:^|%[sv])\.(?:dbo\.|sys\.sp_|\[)`,
)

// unconfined are the functions that get into a user's database without pkg/sql/mssql/leastprivilege, and why they may.
var unconfined = map[string]string{
	"pkg/sql/tsql EnterDatabase":          "pkg/sql/mssql/leastprivilege begins with it; it reads catalog views",
	"pkg/sql/tsql Open":                   "it only opens the database; its callers are listed here",
	"pkg/sql/tsql Checkpoint":             "CHECKPOINT is no event for triggers",
	"pkg/sql/tsql ProveMasterKeyPassword": "OPEN MASTER KEY is no event for triggers",
	"pkg/sql/tsql dropLeftCopy":           "it only tries whether the database opens",
	"pkg/sql/tsql renameInSingleUserMode": "ALTER DATABASE is no event for the " +
		"triggers of a database",
	"pkg/instance/restore/replace isLeftover": "it only tries whether the database opens",
	"pkg/instance/restore canHaveNewCommits":  "it only tries whether the database opens",
	"pkg/sql/tsql execCaptureProcedure": "procedures of SQL Server that write to msdb, " +
		"which a confined session cannot",
	"pkg/sql/tsql GiveDatabase": "it disables the DDL triggers while it is alone in the database",
	"pkg/instance/objects/initscripts dialAsInitLogin": "the session is that of a login which owns " +
		"only this database",
	"pkg/instance/objects/encryption runAsLogin": "the session is that of a login which controls only this database",
	"pkg/sql/sqlcmd/initscript staysInside":      "it refuses scripts that have USE, and sends nothing",
	"pkg/sql/tsql OwnDatabase": "it makes the owner that a confined session needs; " +
		"docs/concepts/security.md names the limit",
	"pkg/sql/tsql grantConnectOnForeignEndpoint": "its EXEC runs a GRANT in master",
	"pkg/sql/tsql RestartLogChainManually":       "a person runs it, and CHECKPOINT is no event for triggers",
	"pkg/sql/tsql CloseSourceManually":           "a person runs it, in master of another server",
	"pkg/sql/tsql restore_script.go":             "a person runs it, in master of another server",
	"pkg/sql/tsql OpenSourceManually":            "a person runs it, in master of another server",
	"pkg/instance/objects/databases Describe":    "it tries whether the database opens, and then reads only msdb",
	"pkg/instance/objects/serverobjects captureIn": "it tries whether the database opens, and then sends procedures " +
		"of msdb and execCaptureProcedure",
}

// triesOpen are the packages that may call tsql.Open anywhere, to try whether a database opens. They have no statement
// that could run its code: those have the type tsql.InDatabase.
var triesOpen = []string{"pkg/sql/agops"}

// waysIn lists how a declaration of a package gets into a user's database.
func waysIn(pkg string, decl ast.Decl) (ways []string) {
	ast.Inspect(decl, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BasicLit:
			if text, err := strconv.Unquote(n.Value); err == nil && intoDatabase.MatchString(text) {
				ways = append(ways, n.Value)
			}
		case *ast.SelectorExpr:
			from, _ := n.X.(*ast.Ident)
			if (n.Sel.Name == "ConfinedText" && pkg != "pkg/sql/mssql/leastprivilege") ||
				(n.Sel.Name == "Open" && from != nil && from.Name == "tsql" && !slices.Contains(triesOpen, pkg)) {
				ways = append(ways, n.Sel.Name)
			}
		case *ast.CallExpr:
			if f, ok := n.Fun.(*ast.Ident); ok && pkg == "pkg/sql/tsql" && f.Name == "Open" {
				ways = append(ways, f.Name)
			}
		}

		return true
	})

	return ways
}

// confinedBatch tells whether a function of pkg/sql/tsql gives a batch that only pkg/sql/mssql/leastprivilege can send.
func confinedBatch(f *ast.FuncDecl) bool {
	if f.Type.Results == nil || len(f.Type.Results.List) != 1 {
		return false
	}

	result, ok := f.Type.Results.List[0].Type.(*ast.Ident)

	return ok && result.Name == "InDatabase"
}

func TestUsersDatabases_AreEnteredThroughTheConfinementOnly(t *testing.T) {
	t.Parallel()
	used := map[string]bool{}

	err := filepath.WalkDir("../../../pkg", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go") {
			return err
		}

		pkg := path.Dir(strings.TrimPrefix(filepath.ToSlash(file), "../../../"))
		if strings.HasPrefix(pkg, "pkg/cli") || pkg == "pkg/messages/reasons" {
			return nil // they send, or print, what people run with their own rights
		}

		parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}

		for _, decl := range parsed.Decls {
			name := pkg + " " + path.Base(file)
			if f, ok := decl.(*ast.FuncDecl); ok {
				name = pkg + " " + f.Name.Name
				if confinedBatch(f) {
					continue
				}
			}

			if ways := waysIn(pkg, decl); len(ways) > 0 {
				used[name] = true
				if unconfined[name] == "" {
					t.Errorf("%s gets into a user's database with %s. "+
						"Code of that database can then run as sysadmin: return a tsql.InDatabase, "+
						"and send it with confined.Exec", name, ways)
				}
			}
		}

		return nil
	})
	if err != nil {
		t.Fatal(err)
	}

	for name := range unconfined {
		if !used[name] {
			t.Errorf("%s needs no exception any more", name)
		}
	}
}

func TestUsersDatabases_EachWayInIsFound(t *testing.T) {
	t.Parallel()

	for code, found := range map[string]bool{
		`"USE " + Ident(d)`:                            true,
		`"SET NOCOUNT ON;\nUSE [orders]"`:              true,
		`fmt.Sprintf("USE %s", d)`:                     true,
		`Open(d) + "CREATE USER x"`:                    true,
		`tsql.Open(d)`:                                 true,
		`"EXEC " + Ident(d) + ".sys.sp_executesql @s"`: true,
		`"DELETE " + Ident(d) + ".dbo.t"`:              true,
		`"EXEC (@text)"`:                               true,
		`b.ConfinedText()`:                             true,
		`"SELECT 1 FROM " + Ident(d) + ".sys.objects"`: false,
		`"EXEC msdb.dbo.sp_add_job"`:                   false,
		`os.Open(d)`:                                   false,
	} {
		parsed, err := parser.ParseFile(token.NewFileSet(), "", "package tsql\nvar x = "+code, 0)
		if err != nil {
			t.Fatal(err)
		}

		if ways := waysIn("pkg/sql/tsql", parsed.Decls[0]); len(ways) > 0 != found {
			t.Errorf("%s: found %q", code, ways)
		}
	}
}
