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
	// Most limits the bytes that all references together insert; 0 is no limit. A few lines can double a
	// value again and again.
	Most     int
	inserted int
	// Off makes $( plain text everywhere.
	Off bool
	// Environment, if set, has the values of variables that are not defined. Every reference then needs a value.
	Environment func(name string) (value string, ok bool)
	// Kept, if set, is told of each reference outside comments that stays text because it has no value.
	Kept func(name string)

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

func (v *Variables) isLimitExceeded() bool { return v.Most > 0 && v.inserted > v.Most }

// Set defines a variable.
func (v *Variables) Set(n, value string) error {
	if !namePattern.MatchString(n) {
		return fmt.Errorf("%q is no name of a variable: use letters, digits, _ and -", n)
	}

	if v.values == nil {
		v.values = map[string]string{}
	}

	v.values[strings.ToLower(n)] = value
	v.hasDefinitions = true

	return nil
}

// Define handles the arguments of :setvar: a name and a value, which needs double quotes if it contains spaces. Without
// a value it removes the variable.
func (v *Variables) Define(text string) error {
	n, value := cutFirstWord(text)
	if value == "" {
		delete(v.values, strings.ToLower(n))
		v.hasDefinitions = true

		return nil
	}

	value, err := unquoteValue(value)
	if err != nil {
		return err
	}

	return v.Set(n, value)
}

// cutFirstWord separates the first word of a line.
func cutFirstWord(line string) (word, rest string) {
	line = strings.TrimSpace(line)
	if i := strings.IndexAny(line, " \t"); i >= 0 {
		return line[:i], strings.TrimSpace(line[i:])
	}

	return line, ""
}

// unquoteValue reads a value: one word, or anything in double quotes. Its errors do not show the value, which may
// be a password.
func unquoteValue(s string) (string, error) {
	if !strings.HasPrefix(s, `"`) {
		if strings.ContainsAny(s, " \t\"") {
			return "", errors.New("expected one word, or a text in double quotes")
		}

		return s, nil
	}

	inner, ok := strings.CutSuffix(s[1:], `"`)
	if !ok || strings.Contains(strings.ReplaceAll(inner, `""`, ""), `"`) {
		return "", errors.New("expected one text in double quotes, with each double quote in it doubled")
	}

	return strings.ReplaceAll(inner, `""`, `"`), nil
}

// Parse defines the variable of NAME=value.
func (v *Variables) Parse(s string) error {
	n, value, ok := strings.Cut(s, "=")
	if !ok {
		return fmt.Errorf("expected NAME=value, got %q", n)
	}

	return v.Set(n, value)
}

// UndefinedError is a reference to a variable without a value.
type UndefinedError struct{ Name string }

func (e *UndefinedError) Error() string {
	return fmt.Sprintf("variable %[1]s is not defined: add :setvar %[1]s \"value\" above, or -v %[1]s=value", e.Name)
}

// Undefined is the error for a name that Expand returned.
func (v *Variables) Undefined(n string) error {
	if n == "" || (!v.hasDefinitions && v.Environment == nil) {
		return nil
	}

	return &UndefinedError{n}
}

func (v *Variables) lookUp(n string) (string, bool) {
	value, ok := v.values[strings.ToLower(n)]
	if !ok && v.Environment != nil {
		return v.Environment(n)
	}

	return value, ok
}

// referenceAt returns the reference with which a text begins, and its name; nil if there is none.
func referenceAt(text string) []string {
	if text[0] != '$' {
		return nil
	}

	return referencePattern.FindStringSubmatch(text)
}

// Expand replaces the variable references in a text that begins in state s. It keeps references to undefined variables,
// and returns the first such name outside comments.
func (v *Variables) Expand(text string, s State) (expanded, unknown string) {
	if v.Off || !strings.Contains(text, "$(") {
		return text, ""
	}

	var b strings.Builder
	for i := 0; i < len(text); {
		if m := referenceAt(text[i:]); m != nil {
			value, ok := v.lookUp(m[1])
			if !ok {
				value = m[0]
			}

			if !ok && !s.inComment() {
				unknown = cmp.Or(unknown, m[1])
				if v.Kept != nil {
					v.Kept(m[1])
				}
			}

			v.inserted += len(value)
			if v.isLimitExceeded() {
				break
			}

			b.WriteString(value)
			i += len(m[0])

			continue
		}

		next, n := s.consumeToken(text[i:])
		b.WriteString(text[i : i+n])
		s = next
		i = i + n
	}

	return b.String(), unknown
}
