package arch

import (
	"regexp"
	"strings"
	"testing"
)

// The plugin has its own builder. Runbooks and alerts are templates, and the tools in cmd are not part of the product.
func TestSuggestedCommands_AreBuiltInOnePackage(t *testing.T) {
	t.Parallel()
	exempt := regexp.MustCompile(`^(pkg/(messages|cli|manifests)|cmd)/`)
	goFiles(t, func(path, text string) {
		if exempt.MatchString(path) {
			return
		}

		for i, line := range strings.Split(text, "\n") {
			if code, _, _ := strings.Cut(line, "// "); strings.Contains(code, "kubectl ") {
				t.Errorf("%s:%d spells a command: use a builder of pkg/messages/advice", path, i+1)
			}
		}
	})
}
