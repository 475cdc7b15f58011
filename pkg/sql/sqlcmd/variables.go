package sqlcmd

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"strings"
)

var (
	referencePattern = regexp.MustCompile(`^\$\(([A-Za-z_][A-Za-z0-9_-]*)\)`)
	namePattern      = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_-]*$`)
)

// Variables holds the scripting variables of sqlcmd. Their names are case-insensitive.
type Variables struct {
	// MaxInsertedBytes limits the bytes that all references together insert; 0 is no limit. A few lines can double a
	// value again and again.
	MaxInsertedBytes int
	insertedBytes    int
	// Off makes $( plain text everywhere.
	Off bool
	// Environment, if set, has the values of variables that are not defined. Every reference then needs a value.
	Environment func(name string) (value string, ok bool)
	// OnUndefined, if set, is told of each reference outside comments that stays text because it has no value.
	OnUndefined func(name string)

	values map[string]string
	// hasDefinitions becomes true with the first definition. Until then, $( is plain text.
	hasDefinitions bool
}

// Clone returns a copy that a script can change without effect on v.
func (v *Variables) Clone() *Variables {
	c := *v
	c.values = maps.Clone(v.values)

	return &c
}

// isLimitExceeded reports whether the variables have inserted more bytes into the script than v.Most allows. A limit of
// 0 means none.
func (v *Variables) isLimitExceeded() bool {
	return v.MaxInsertedBytes > 0 && v.insertedBytes > v.MaxInsertedBytes
}

// Set defines a variable.
func (v *Variables) Set(name, value string) error {
	if !namePattern.MatchString(name) {
		return fmt.Errorf("%q is no name of a variable: use letters, digits, _ and -", name)
	}

	if v.values == nil {
		v.values = map[string]string{}
	}

	v.values[strings.ToLower(name)] = value
	v.hasDefinitions = true

	return nil
}

// Define handles the arguments of :setvar: a name and a value, which needs double quotes if it contains spaces. Without
// a value it removes the variable.
func (v *Variables) Define(text string) error {
	name, value := cutFirstWord(text)
	if value == "" {
		delete(v.values, strings.ToLower(name))
		v.hasDefinitions = true

		return nil
	}

	value, err := unquoteValue(value)
	if err != nil {
		return err
	}

	return v.Set(name, value)
}

// cutFirstWord separates the first word of a line.
func cutFirstWord(line string) (word, rest string) {
	line = strings.TrimSpace(line)
	if i := strings.IndexAny(line, " \t"); i >= 0 {
		return line[:i], strings.TrimSpace(line[i:])
	}

	return line, ""
}

// unquoteValue returns the value of :setvar, which is one word, or any text in double quotes. Its errors do not show
// the value, which may be a password.
func unquoteValue(text string) (string, error) {
	if !strings.HasPrefix(text, `"`) {
		if strings.ContainsAny(text, " \t\"") {
			return "", errors.New("expected one word, or a text in double quotes")
		}

		return text, nil
	}

	inner, isClosed := strings.CutSuffix(text[1:], `"`)
	hasLoneQuote := strings.Contains(strings.ReplaceAll(inner, `""`, ""), `"`)

	if !isClosed || hasLoneQuote {
		return "", errors.New("expected one text in double quotes, with each double quote in it doubled")
	}

	return strings.ReplaceAll(inner, `""`, `"`), nil
}

// Parse defines a variable from an assignment of the form NAME=value.
func (v *Variables) Parse(assignment string) error {
	name, value, ok := strings.Cut(assignment, "=")
	if !ok {
		return fmt.Errorf("expected NAME=value, got %q", name)
	}

	return v.Set(name, value)
}

// UndefinedError is a reference to a variable without a value.
type UndefinedError struct{ Name string }

func (e *UndefinedError) Error() string {
	return fmt.Sprintf("variable %[1]s is not defined: add :setvar %[1]s \"value\" above, or -v %[1]s=value", e.Name)
}

// Undefined returns the error for a variable that a script uses but that has no value. It returns nil if name is "",
// which means that there is no such variable. It also returns nil if no variables are in use at all, because $(name) is
// then plain text.
func (v *Variables) Undefined(name string) error {
	if name == "" || (!v.hasDefinitions && v.Environment == nil) {
		return nil
	}

	return &UndefinedError{name}
}

// lookUp returns the value of a variable, from the definitions or else from the environment.
func (v *Variables) lookUp(name string) (string, bool) {
	value, ok := v.values[strings.ToLower(name)]
	if !ok && v.Environment != nil {
		return v.Environment(name)
	}

	return value, ok
}

// referenceAt returns the reference $(name) with which a text begins, and the name in it. Both are "" if there is none.
func referenceAt(text string) (reference, name string) {
	if text[0] != '$' {
		return "", ""
	}

	match := referencePattern.FindStringSubmatch(text)
	if match == nil {
		return "", ""
	}

	return match[0], match[1]
}

// Expand replaces each $(name) in a text with the variable's value. state is the lexer's state at the start of the
// text. A reference to an undefined variable stays as it is, and the first such name outside comments is returned.
// Expand stops early once the values exceed the size limit; the caller must check for that.
func (v *Variables) Expand(text string, state State) (expanded, firstUndefined string) {
	if v.Off || !strings.Contains(text, "$(") {
		return text, ""
	}

	var result strings.Builder
	for i := 0; i < len(text); {
		reference, name := referenceAt(text[i:])
		if reference == "" {
			next, size := state.consumeToken(text[i:])
			result.WriteString(text[i : i+size])
			state = next
			i += size

			continue
		}

		value, isDefined := v.lookUp(name)
		if !isDefined {
			value = reference
		}

		if !isDefined && !state.inComment() {
			firstUndefined = cmp.Or(firstUndefined, name)
			if v.OnUndefined != nil { // This callback is told of each reference that stays as text.
				v.OnUndefined(name)
			}
		}

		v.insertedBytes += len(value)
		if v.isLimitExceeded() {
			break
		}

		result.WriteString(value)
		i += len(reference)
	}

	return result.String(), firstUndefined
}
