package tsql

import (
	"fmt"
	"io"
)

// Secret is a batch that contains a password or a password hash. However it is printed, also as
// part of another value, its text does not appear: only Text gives it, for the server alone.
type Secret struct{ text func() string }

// Text is what the server gets.
func (s Secret) Text() string { return s.text() }

// Format implements fmt.Formatter.
func (Secret) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, "…") }

// secretBatch is batch with a password or a hash among the statements.
func secretBatch(statements ...string) Secret {
	text := batch(statements...)
	return Secret{func() string { return text }}
}
