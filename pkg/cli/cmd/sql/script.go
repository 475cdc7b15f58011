package sql

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/sql/input"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/sqlcmd"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// script is all the input of one call. It has been checked, and can be read again.
type script struct {
	files   *input.Files
	sources []sqlcmd.Source
	// lastLineRun is the last line that the server has run.
	lastLineRun sqlcmd.Place
}

// loadScript opens the input (-Q, -i or standard input) and checks all of it without sending anything.
// The caller must close the files of the script.
func (o *Options) loadScript(ctx context.Context) (*script, error) {
	s := &script{files: input.New(ctx, o.Encoding)}
	err := o.openSources(s)
	if err == nil {
		err = o.checkScript(s)
	}

	if err == nil {
		return s, nil
	}

	s.files.Close()

	if ctx.Err() != nil {
		return nil, exit.Errorf(exit.Interrupted, "", "interrupted; nothing was sent")
	}

	return nil, o.asUsageError(err)
}

// openSources adds each query of -Q, or each file of -i, or else standard input, to the sources of the script.
func (o *Options) openSources(s *script) error {
	const emptyHint = "check the variable that it comes from"
	switch {
	case slices.Contains(o.Queries, ""):
		return exit.Errorf(exit.Usage, emptyHint, "--query is empty")
	case slices.Contains(o.Files, ""):
		return exit.Errorf(exit.Usage, emptyHint, "--input-file is empty")
	case len(o.Queries) > 0 && len(o.Files) > 0:
		return exit.Errorf(exit.Usage, "use only one of them", "-Q and -i cannot be combined")
	}

	for i, query := range o.Queries {
		name := "the text of -Q"
		if len(o.Queries) > 1 {
			name += fmt.Sprintf(" number %d", i+1)
		}

		text, err := textfile.Decode(name, []byte(keepQuotedCarriageReturn(query)), "")
		if err != nil {
			return exit.With(exit.Usage, "save it as a file, and use -i with --encoding", err)
		}

		s.sources = append(s.sources, sqlcmd.Text(name, text))
	}

	return o.openInputFiles(s)
}

// keepQuotedCarriageReturn appends a line feed to a query whose first carriage return is part of a name or a string. In
// a text without any line feed, carriage returns count as line ends, and the name would become another one.
func keepQuotedCarriageReturn(query string) string {
	before, _, found := strings.Cut(query, "\r")
	isQuoted := found && sqlcmd.State{}.After(before).InQuotes()

	if isQuoted && !strings.Contains(query, "\n") {
		return query + "\n"
	}

	return query
}

// openInputFiles adds the input files to the sources of the script. The path "-" means standard input, which can be
// read only once.
func (o *Options) openInputFiles(s *script) error {
	paths := o.inputPaths()
	for i, path := range paths {
		var source sqlcmd.Source
		var err error
		switch {
		case path != "-":
			source, err = s.files.Open(path)
		case slices.Index(paths, path) < i:
			err = errors.New("-i - can be given only once")
		default:
			source, err = s.files.Keep("standard input", o.Streams.In)
		}

		if err != nil {
			return err
		}

		s.sources = append(s.sources, source)
	}

	return nil
}

// inputPaths lists the files of -i. As in sqlcmd, commas separate names, unless a file has that name.
func (o *Options) inputPaths() (paths []string) {
	if len(o.Queries)+len(o.Files) == 0 {
		return []string{"-"}
	}

	for _, f := range o.Files {
		if _, err := os.Stat(f); err == nil {
			paths = append(paths, f)
		} else {
			paths = append(paths, strings.Split(f, ",")...)
		}
	}

	return paths
}

// checkScript is the first pass over a script. It reads all sources with a copy of the variables and sends nothing,
// so that a script with a mistake is refused before any part of it runs.
func (o *Options) checkScript(s *script) error {
	reader := newScriptReader(s.files, o.variables.Clone())
	warnings := o.collectUnexpandedWarnings(reader.Variables, func() string { return reader.At().String() })
	if err := reader.ForEachBatch(nil, s.sources...); err != nil {
		return err
	}

	o.printWarnings(*warnings)

	return nil
}

func newScriptReader(files *input.Files, v *sqlcmd.Variables) *sqlcmd.Reader {
	return &sqlcmd.Reader{Variables: v, Open: files.Include, MaxBatch: mssql.MaxBatch, AllowExitQuery: true}
}

// asUsageError turns an error about the input into a usage error with a hint.
func (o *Options) asUsageError(err error) error {
	if exit.Of(err) == exit.Usage {
		return err
	}

	if errors.Is(err, textfile.ErrAmbiguous) {
		return exit.With(exit.Usage, textfile.AmbiguousHint, err)
	}

	if e, ok := errors.AsType[*textfile.Error](err); ok && e.Guess != "" {
		return exit.With(exit.Usage, "save it as UTF-8, or name its encoding, such as --encoding "+e.Guess, err)
	}

	return exit.With(exit.Usage, "nothing was sent"+o.undefinedHint(err), err)
}
