package released

import (
	"bytes"
	"errors"
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/printer"
	"go/token"
	"go/types"
	"io/fs"
	"strings"
)

// goAPI is what a Go package exports: constants with their values, functions and methods
// with their signatures, types with their fields. Only the folder is read, no dependency.
func goAPI(dir string) (Facts, error) {
	set := token.NewFileSet()

	//nolint:staticcheck // one folder without build tags needs no loader
	packages, err := parser.ParseDir(
		set,
		dir,
		func(i fs.FileInfo) bool { return !strings.HasSuffix(i.Name(), "_test.go") },
		0,
	)
	if err != nil || len(packages) != 1 {
		return nil, fmt.Errorf("%s: expected one package, got %d: %w", dir, len(packages), err)
	}

	f := Facts{}

	text := func(n ast.Node) string {
		var b bytes.Buffer
		if err := printer.Fprint(&b, set, n); err != nil {
			return err.Error()
		}

		return strings.Join(strings.Fields(b.String()), " ")
	}
	var files []*ast.File
	for _, p := range packages {
		for _, file := range p.Files {
			files = append(files, file)
			for _, d := range file.Decls {
				declaration(f, d, text)
			}
		}
	}

	// Types of other packages stay unknown; constants need none.
	config := types.Config{Importer: noImports{}, Error: func(error) {}, IgnoreFuncBodies: true}

	p, _ := config.Check(dir, set, files, nil)
	for _, name := range p.Scope().Names() {
		if c, ok := p.Scope().Lookup(name).(*types.Const); ok && c.Exported() && c.Val().Kind() != constant.Unknown {
			f["const "+name] = c.Val().ExactString()
		}
	}

	return f, nil
}

type noImports struct{}

func (noImports) Import(string) (*types.Package, error) { return nil, errors.New("not read") }

func declaration(f Facts, d ast.Decl, text func(ast.Node) string) {
	switch d := d.(type) {
	case *ast.FuncDecl:
		name := "func " + d.Name.Name
		if d.Recv != nil {
			receiver := strings.TrimPrefix(text(d.Recv.List[0].Type), "*")
			if !ast.IsExported(receiver) {
				return
			}

			name = "method " + receiver + "." + d.Name.Name
		}

		if d.Name.IsExported() {
			f[name] = signature(d.Type, text)
		}
	case *ast.GenDecl:
		for _, s := range d.Specs {
			if s, ok := s.(*ast.TypeSpec); ok && s.Name.IsExported() {
				typeOf(f, s, text)
			}
		}
	}
}

// signature without the names of parameters.
func signature(t *ast.FuncType, text func(ast.Node) string) string {
	list := func(l *ast.FieldList) string {
		var out []string
		if l != nil {
			for _, p := range l.List {
				for range max(1, len(p.Names)) {
					out = append(out, text(p.Type))
				}
			}
		}

		return "(" + strings.Join(out, ", ") + ")"
	}

	return list(t.Params) + " " + list(t.Results)
}

func typeOf(f Facts, s *ast.TypeSpec, text func(ast.Node) string) {
	name := "type " + s.Name.Name
	st, ok := s.Type.(*ast.StructType)
	if !ok {
		f[name] = text(s.Type)
		return
	}

	f[name] = "struct"
	for _, field := range st.Fields.List {
		if len(field.Names) == 0 {
			f[name+" embeds "+text(field.Type)] = "yes"
		}

		for _, n := range field.Names {
			if n.IsExported() {
				f[name+"."+n.Name] = text(field.Type)
			}
		}
	}
}
