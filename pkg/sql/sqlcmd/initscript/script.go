// Package initscript reads the init scripts of a database, and the record that the database keeps of them. The plugin,
// the operator and the instance manager all use it, so that they refuse the same scripts.
package initscript

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/sqlcmd"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

const (
	// MaxScripts is the limit of spec.initScripts.
	MaxScripts = 20
	// MaxBytes limits all scripts of a database together, and the text that the variables of one script insert.
	MaxBytes = 8 << 20
)

// Script is ready to be sent.
type Script struct {
	Batches []Batch
	// Digest is the same for the same text, whatever its encoding and its line ends.
	Digest string
}

// Batch is a batch with its place in the script.
type Batch struct {
	sqlcmd.Batch
	places sqlcmd.Places
}

// Line returns the script's line for one of the batch. For a line that the batch does not have, it returns its first.
func (b Batch) Line(line int) int { return b.places.Of(line).Line }

// Refusal is why a script cannot run. Its message never quotes the script; Detail may.
type Refusal struct {
	Line   int
	Why    string
	Detail error
}

func (r *Refusal) Error() string { return fmt.Sprintf("line %d %s", r.Line, r.Why) }

var errInclude = errors.New(":r is not supported")

// Read reads a script for a database. Its error is a *Refusal. Files and the environment are never read.
func Read(database string, content []byte) (Script, error) {
	text, err := textfile.Decode("the script", content, "")
	if err != nil {
		r := &Refusal{Line: 1, Why: "is neither UTF-8 nor UTF-16 with a byte order mark; save the script as UTF-8"}
		if e, ok := errors.AsType[*textfile.Error](err); ok {
			r.Line = e.Line
		}

		return Script{}, r
	}

	reader := &sqlcmd.Reader{
		Variables: &sqlcmd.Variables{Most: MaxBytes},
		Open:      func(string, string) (sqlcmd.Source, error) { return sqlcmd.Source{}, errInclude },
	}

	batches, err := reader.Read("the script", text)
	if err != nil {
		return Script{}, refusalForReadError(err)
	}

	sum := sha256.Sum256([]byte(strings.ReplaceAll(text, "\r\n", "\n")))

	s := Script{Digest: hex.EncodeToString(sum[:8])}
	for i, b := range batches {
		s.Batches = append(s.Batches, Batch{Batch: b, places: reader.Places(i)})
		if err := staysInside(database, s.Batches[i]); err != nil {
			return Script{}, err
		}
	}

	return s, nil
}

func refusalForReadError(err error) *Refusal {
	r := &Refusal{
		Line:   1,
		Detail: err,
		Why: "has a sqlcmd command that cannot run, or a variable that is not defined; init scripts can use GO, " +
			":setvar, :on error, :reset and :quit",
	}
	if e, ok := errors.AsType[*sqlcmd.Error](err); ok {
		r.Line = e.Line
		r.Detail = e.Err
	}

	switch {
	case errors.Is(err, errInclude):
		r.Why = "includes a file with :r; list that file as a script of its own"
		r.Detail = nil
	case errors.Is(err, sqlcmd.ErrTooLarge):
		r.Why = fmt.Sprintf("makes the variables insert more than %s", humanize.Size(MaxBytes))
		r.Detail = nil
	}

	return r
}

// staysInside refuses what scripts for a whole server begin with. It explains; the rights of the session
// are what confines.
func staysInside(database string, b Batch) error {
	const head = "; the operator creates the database and runs the script in it. In a script from Management Studio, " +
		"remove everything above the last USE before the first object"
	var before [2]sqlcmd.Word
	for w := range sqlcmd.Words(b.Text) {
		last := before[1]
		switch {
		case last.Is("USE") && !w.Is("HINT") && !w.Is("PLAN") && !strings.EqualFold(w.Text, database):
			return &Refusal{
				Line: b.Line(last.Line),
				Why:  "changes to another database than " + database + " with USE" + head,
			}
		// GRANT CREATE DATABASE and CREATE DATABASE SCOPED CREDENTIAL, AUDIT SPECIFICATION and ENCRYPTION
		// KEY are others.
		case (before[0].Is("CREATE") || before[0].Is("DROP")) &&
			last.Is("DATABASE") &&
			!w.Is("SCOPED") &&
			!w.Is("AUDIT") &&
			!w.Is("ENCRYPTION") &&
			!w.Is("DDL") &&
			!w.Is("TO"):
			return &Refusal{Line: b.Line(last.Line), Why: "creates or drops a database" + head}
		}

		before = [2]sqlcmd.Word{last, w}
	}

	return nil
}
