package openports

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// profiling is the package of a hidden flag that no pod has. Its routes are called too, and must not answer.
const profiling = "profiling"

// route is a pattern that the code gives to a mux.
type route struct{ method, path, pkg string }

// served is what the code of our pods can serve.
type served struct {
	routes []route
	// listeners are the places that open a port, or have a library open one.
	listeners []string
}

// readCode finds the routes and listeners in all of the product but the plugin, which runs in no pod.
func readCode(t *testing.T) served {
	t.Helper()
	positions := token.NewFileSet()
	files := parseProduct(t, positions)
	constants := constantsOf(files)

	var found served

	for _, file := range files {
		pkg := file.Name.Name

		for node := range ast.Preorder(file) {
			place := positions.Position(node.Pos()).String()
			if opensPort(node) && pkg != profiling {
				found.listeners = append(found.listeners, place)
			}

			if pattern := patternOf(node); pattern != nil {
				text := evaluate(pattern, pkg, constants)
				if !strings.Contains(text, "/") {
					t.Fatalf("%s: the route is not a constant, so the sweep cannot call it", place)
				}

				method, path, _ := strings.Cut(text, "/")
				method = strings.TrimSpace(method)
				found.routes = append(found.routes, route{method: method, path: "/" + path, pkg: pkg})
			}
		}
	}

	return found
}

func parseProduct(t *testing.T, positions *token.FileSet) (files []*ast.File) {
	t.Helper()

	parse := func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (strings.HasSuffix(path, "pkg/cli") || strings.HasSuffix(path, "test")):
			if !strings.HasSuffix(path, "restoretest") { // a feature, and no test helper
				return filepath.SkipDir
			}
		case strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go"):
			file, err := parser.ParseFile(positions, path, nil, parser.SkipObjectResolution)
			files = append(files, file)

			return err
		}

		return nil
	}

	for _, root := range []string{"../../../pkg", "../../../cmd/kubectl-mssql"} {
		if err := filepath.WalkDir(root, parse); err != nil {
			t.Fatal(err)
		}
	}

	return files
}

// constantsOf returns the expressions of the declared values, by PACKAGE.NAME.
func constantsOf(files []*ast.File) map[string]ast.Expr {
	constants := map[string]ast.Expr{}

	for _, file := range files {
		for node := range ast.Preorder(file) {
			if spec, ok := node.(*ast.ValueSpec); ok && len(spec.Names) == 1 && len(spec.Values) == 1 {
				constants[file.Name.Name+"."+spec.Names[0].Name] = spec.Values[0]
			}
		}
	}

	return constants
}

func opensPort(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.CallExpr:
		function, ok := node.Fun.(*ast.SelectorExpr)
		return ok && strings.HasPrefix(function.Sel.Name, "Listen") && !strings.HasPrefix(function.Sel.Name, "Listener")
	case *ast.KeyValueExpr: // an option of controller-runtime
		key, ok := node.Key.(*ast.Ident)
		return ok && strings.HasSuffix(key.Name, "BindAddress")
	}

	return false
}

// patternOf returns the pattern that a node registers a handler for, or nil.
func patternOf(node ast.Node) ast.Expr {
	call, ok := node.(*ast.CallExpr)
	if !ok || len(call.Args) != 2 {
		return nil
	}

	function, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || !slices.Contains([]string{"Handle", "HandleFunc", "AddMetricsServerExtraHandler"}, function.Sel.Name) {
		return nil
	}

	return call.Args[0]
}

// evaluate returns the value of a constant string in a package, or "" for any other expression.
func evaluate(expression ast.Expr, pkg string, constants map[string]ast.Expr) string {
	switch e := expression.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(e.Value)
		return text
	case *ast.Ident:
		return evaluate(constants[pkg+"."+e.Name], pkg, constants)
	case *ast.SelectorExpr:
		if other, ok := e.X.(*ast.Ident); ok {
			return evaluate(e.Sel, other.Name, constants)
		}
	case *ast.BinaryExpr:
		if left, right := evaluate(e.X, pkg, constants), evaluate(e.Y, pkg, constants); left != "" && right != "" {
			return left + right
		}
	}

	return ""
}
