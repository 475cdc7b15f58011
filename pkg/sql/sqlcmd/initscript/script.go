// Package initscript reads the init scripts of a database, and the record that the database keeps of them. The plugin,
// the operator and the instance manager all use it, so that they refuse the same scripts.
package initscript

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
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

// Line returns the line number in the script for a line number in the batch. For a line that the batch does not have,
// it returns the number of the batch's first line.
func (b Batch) Line(line int) int { return b.places.Of(line).Line }

// Refusal is why a script cannot run. Its message never quotes the script, but Detail may.
type Refusal struct {
	Line   int
	Why    string
	Detail error
}

func (r *Refusal) Error() string { return fmt.Sprintf("line %d %s", r.Line, r.Why) }

var errInclude = errors.New(":r is not supported")

// Read decodes a script for a database, splits it into batches, and checks them. Its error is a *Refusal. Files and the
// environment are never read.
func Read(database string, content []byte) (Script, error) {
	text, err := textfile.Decode("the script", content, "")
	if err != nil {
		refusal := &Refusal{
			Line: 1,
			Why:  "is neither UTF-8 nor UTF-16 with a byte order mark; save the script as UTF-8",
		}
		if decodeErr, ok := errors.AsType[*textfile.Error](err); ok {
			refusal.Line = decodeErr.Line
		}

		return Script{}, refusal
	}

	reader := &sqlcmd.Reader{
		Variables: &sqlcmd.Variables{MaxInsertedBytes: MaxBytes},
		Open:      func(string, string) (sqlcmd.Source, error) { return sqlcmd.Source{}, errInclude },
	}

	batches, err := reader.Read("the script", text)
	if err != nil {
		return Script{}, refusalForReadError(err)
	}

	const digestBytes = 8

	sum := sha256.Sum256([]byte(strings.ReplaceAll(text, "\r\n", "\n")))
	script := Script{Digest: hex.EncodeToString(sum[:digestBytes])}

	for i, batch := range batches {
		script.Batches = append(script.Batches, Batch{Batch: batch, places: reader.Places(i)})
		if err := staysInside(database, script.Batches[i]); err != nil {
			return Script{}, err
		}
	}

	return script, nil
}

// refusalForReadError turns an error of the sqlcmd reader into a refusal whose message does not quote the script.
func refusalForReadError(err error) *Refusal {
	refusal := &Refusal{
		Line:   1,
		Detail: err,
		Why: "has a sqlcmd command that cannot run, or a variable that is not defined; init scripts can use GO, " +
			":setvar, :on error, :reset and :quit",
	}
	if lineErr, ok := errors.AsType[*sqlcmd.Error](err); ok {
		refusal.Line = lineErr.Line
		refusal.Detail = lineErr.Err
	}

	switch {
	case errors.Is(err, errInclude):
		refusal.Why = "includes a file with :r; list that file as a script of its own"
		refusal.Detail = nil
	case errors.Is(err, sqlcmd.ErrTooLarge):
		refusal.Why = fmt.Sprintf("makes the variables insert more than %s", humanize.Size(MaxBytes))
		refusal.Detail = nil
	}

	return refusal
}

// staysInside checks that a batch of an init script stays in its own database. It returns a refusal if the batch
// changes to another database with USE, or creates or drops one. Scripts for a whole server often begin that way. The
// check only serves to give a clear message; the limited rights of the session are what confines a script.
func staysInside(database string, batch Batch) error {
	const advice = "; the operator creates the database and runs the script in it. " +
		"In a script from Management Studio, " +
		"remove everything above the last USE before the first object"

	// After CREATE DATABASE or DROP DATABASE, these words show that something else is meant: a SCOPED CREDENTIAL, an
	// AUDIT SPECIFICATION, an ENCRYPTION KEY, or a permission, as in GRANT CREATE DATABASE TO.
	otherMeanings := []string{"SCOPED", "AUDIT", "ENCRYPTION", "DDL", "TO"}

	var beforePrevious, previous sqlcmd.Word
	for word := range sqlcmd.Words(batch.Text) {
		// USE HINT and USE PLAN are query hints.
		changesDatabase := previous.Is("USE") && !word.Is("HINT") && !word.Is("PLAN")
		if changesDatabase && !strings.EqualFold(word.Text, database) {
			return &Refusal{
				Line: batch.Line(previous.Line),
				Why:  "changes to another database than " + database + " with USE" + advice,
			}
		}

		followsCreateOrDrop := (beforePrevious.Is("CREATE") || beforePrevious.Is("DROP")) && previous.Is("DATABASE")
		if followsCreateOrDrop && !slices.ContainsFunc(otherMeanings, word.Is) {
			return &Refusal{Line: batch.Line(previous.Line), Why: "creates or drops a database" + advice}
		}

		beforePrevious = previous
		previous = word
	}

	return nil
}
