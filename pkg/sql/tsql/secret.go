package tsql

import (
	"fmt"
	"io"
)

// Secret is a batch that contains a password or a password hash. Printing it, even as part of another value, never
// shows its text. Only [Secret.Text] returns the text.
type Secret struct{ text func() string }

// Text returns the text to send to the server.
func (s Secret) Text() string { return s.text() }

// Format implements fmt.Formatter.
func (Secret) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, "…") }

// secretBatch joins statements that contain a password or a hash into one batch, whose text cannot be printed by
// accident. The text is held in a closure, because fmt can print a string in an unexported field.
func secretBatch(name string, statements ...string) Secret {
	text := namedBatch(name, statements...)
	return Secret{func() string { return text }}
}
