package arch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"testing"
)

var (
	// logMethod matches a method that writes to a log. It knows a logger by the name of its variable or function.
	logMethod = regexp.MustCompile(`\b(log|logger|Log|Logger|LoggerFrom|GetLogger)\b.*\.(Debug|Info|Warn|Error)$`)
	// capitalizedSentence matches the source of a message that starts with a capital letter and has no final period.
	capitalizedSentence = regexp.MustCompile(`^"[A-Z].*[^.]"$`)
)

// logsMalformedMessage reports whether a call writes a log message that is not a capitalized sentence.
func logsMalformedMessage(call *ast.CallExpr) bool {
	method := logMethod.FindStringSubmatch(types.ExprString(call.Fun))
	if method == nil || len(call.Args) == 0 {
		return false
	}

	message := types.ExprString(call.Args[0])

	// The method Error of logr takes the error before the message. That of slog does not.
	startsWithError := method[2] == "Error" && message[0] != '"'
	if startsWithError && len(call.Args) > 1 {
		message = types.ExprString(call.Args[1])
	}

	return !capitalizedSentence.MatchString(message)
}

func TestLogMessages_AreCapitalizedSentences(t *testing.T) {
	t.Parallel()
	goFiles(t, func(file, text string) {
		positions := token.NewFileSet()

		parsed, err := parser.ParseFile(positions, file, text, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}

		for node := range ast.Preorder(parsed) {
			if call, ok := node.(*ast.CallExpr); ok && logsMalformedMessage(call) {
				t.Errorf("%s: start the log message with a capital, omit the final period, and put values into fields",
					positions.Position(call.Pos()))
			}
		}
	})
}

func TestLogsMalformedMessage(t *testing.T) {
	t.Parallel()

	for code, want := range map[string]bool{
		`log.Info("starting")`:                           true,
		`m.Log.Warn("Backup is late.")`:                  true,
		`log.Info(action.What)`:                          true,
		`ctrl.LoggerFrom(ctx).V(1).Info("not idle")`:     true,
		`log.Error(err, "cannot list")`:                  true,
		`m.Log.Error("cannot list", "Kind", kind)`:       true,
		`log.Error(err, "Cannot list", "kind", kind)`:    false,
		`m.Log.Info("Backup is " + "late", "err", text)`: false,
		`progress.Warn("old copies are left")`:           false,
	} {
		expr, err := parser.ParseExpr(code)
		if err != nil {
			t.Fatal(err)
		}

		if call, ok := expr.(*ast.CallExpr); !ok || logsMalformedMessage(call) != want {
			t.Errorf("%s: want %t", code, want)
		}
	}
}
