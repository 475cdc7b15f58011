package arch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// otherFormats are the functions and packages below pkg that format a size or a time without pkg/util/humanize.
var otherFormats = []string{
	// Stored formats, JSON fields, names and T-SQL.
	"backup/archive.formatTime",
	"backup/chain.formatStopAt",
	"cli/topics/backups.Exact",
	"cli/topics/backups.parseClock",
	"cli/cmd/fence.run",
	"cli/cmd/report.Run",
	"cli/cmd/report.addDecision",
	"cli/cmd/restore.chooseNameAndPlan",
	"controller/database.recordProgress",
	"controller/database.replacementOutcome",
	"controller/group.followPrimary",
	"controller/phases/secrets.beginRotation",
	"controller/phases/secrets.extendAuthorityIfDue",
	"controller/serverrestore.formatTime",
	"instance/objects/initscripts.readDatabase",
	"managerapi.Values",
	"manifests.certificateExpires",
	"sql/ag.nameWith",
	"sql/ag.DamagedFileSuffix",
	"sql/agops.newBackupPath",
	"sql/adapters/kubestore.Decode",
	"sql/tsql",
	// Values of SQL Server, whose times have no zone.
	"backup/foreign.addBackup",
	"cli/cmd/logs.decode",
	"cli/cmd/report.addReplicaErrorLogs",
	"cli/cmd/report.writeResult",
	"cli/cmd/sql.jsonValue",
	"cli/cmd/sql.formatValue",
	"instance/backups.noteClock",
	"sql/agops.describeLastLogBackup",
	// The value of a flag or a setting, and what is compared with it: in its unit, and not rounded.
	"cli.Set",
	"cli/topics/backups.applyLimits",
	"cli/change.Validate",
	"cli/cmd/backup.parseNameFlags",
	"cli/cmd/events.Run",
	"cli/cmd/failover.lossText",
	"cli/cmd/resize.addMemoryLine",
	"cli/cmd/status.validateFlags",
	"controller.Validate",
	"controller/status.lagText",
	"instance/local.limitMemory",
	"instance/config/memlimit.DropExcessive",
	"sql/decide.startRequestedForce",
	"sql/decide.whyLossExceedsLimit",
	// Logs, in which parts of a second matter.
	"cli/cmd/logs.printLine",
	"controller.logEngineAction",
	"instance/ha/authority.HandlePendingConfigChange",
	"sql/ag.String",
	"sql/lease",
	// The ticks of an axis, and a test helper.
	"cli/web/chart.formatTick",
	"backup/chain/chaintest",
}

// timeAPI stands in for the package time, whose source takes long to check.
const timeAPI = `package time
type Duration int64
type Time struct{}
const Millisecond, Second, Minute, Hour Duration = 1e6, 1e9, 60e9, 3600e9
func Since(Time) Duration
func (Duration) Abs() Duration
func (Duration) Round(Duration) Duration
func (Duration) Truncate(Duration) Duration
func (Duration) String() string
func (Time) Add(Duration) Time
func (Time) Sub(Time) Duration
func (Time) UTC() Time
func (Time) String() string`

// ownTypes finds the types of the product's expressions, as far as they need no library.
type ownTypes struct {
	types.Info
	set     *token.FileSet
	files   map[string][]*ast.File
	checked map[string]*types.Package
}

func (o *ownTypes) Import(name string) (*types.Package, error) {
	name = strings.TrimPrefix(name, "github.com/kubectl-mssql/kubectl-mssql/")
	if o.checked[name] == nil {
		config := types.Config{Importer: o, Error: func(error) {}}
		o.checked[name], _ = config.Check(name, o.set, o.files[name], &o.Info) // the libraries are missing
	}

	return o.checked[name], nil
}

func (o *ownTypes) isTime(e ast.Expr) bool {
	kind := o.TypeOf(e)
	return kind != nil && (kind.String() == "time.Duration" || kind.String() == "time.Time")
}

var (
	numberWithUnit = regexp.MustCompile(`%[.\d]*[df] ?([KMGT]i?B|m?s|min|h|seconds|minutes|hours|days)\b`)
	printsValue    = regexp.MustCompile(`%[sv]`)
)

// formats reports whether a node has a layout of a time, puts a unit after a number, or leaves a time to
// the package fmt.
func (o *ownTypes) formats(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.BasicLit:
		return numberWithUnit.MatchString(n.Value)
	case *ast.CallExpr:
		if f, ok := n.Fun.(*ast.SelectorExpr); ok &&
			((f.Sel.Name == "Format" && len(n.Args) == 1) || (f.Sel.Name == "String" && o.isTime(f.X))) {
			return true
		}

		i := slices.IndexFunc(n.Args, func(e ast.Expr) bool {
			v := o.Types[e].Value
			return v != nil && printsValue.MatchString(v.ExactString())
		})

		return i >= 0 && slices.ContainsFunc(n.Args[i:], o.isTime)
	}

	return false
}

func TestSizesAndTimes_AreFormattedInOnePackage(t *testing.T) {
	t.Parallel()
	o := &ownTypes{set: token.NewFileSet(), files: map[string][]*ast.File{}, checked: map[string]*types.Package{}}
	o.Types = map[ast.Expr]types.TypeAndValue{}
	add := func(file, text string) {
		parsed, err := parser.ParseFile(o.set, file, text, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}

		o.files[path.Dir(file)] = append(o.files[path.Dir(file)], parsed)
	}
	add("time/time.go", timeAPI)
	goFiles(t, add)

	seen := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(o.files)) {
		folder, ok := strings.CutPrefix(name, "pkg/")
		if !ok || folder == "util/humanize" {
			continue
		}

		_, _ = o.Import(name)
		for _, file := range o.files[name] {
			for _, d := range file.Decls {
				place := folder
				if f, ok := d.(*ast.FuncDecl); ok {
					place += "." + f.Name.Name
				}

				for n := range ast.Preorder(d) {
					if !o.formats(n) {
						continue
					}

					seen[place], seen[folder] = true, true
					if !slices.Contains(otherFormats, place) && !slices.Contains(otherFormats, folder) {
						t.Errorf("%s: %s: use pkg/util/humanize for %s",
							o.set.Position(n.Pos()), place, types.ExprString(n.(ast.Expr)))
					}
				}
			}
		}
	}

	for _, place := range otherFormats {
		if !seen[place] {
			t.Errorf("%s formats nothing: remove it from the list", place)
		}
	}
}
