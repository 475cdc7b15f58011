package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

var (
	serverKind  = regexp.MustCompile(`(?m)^ *kind: SQLServer(AvailabilityGroup|Instance)\b[\s\S]*acceptEula`)
	pinnedImage = regexp.MustCompile(`\bimage: \S+:20\d\d-CU\d`)
)

// The default of spec.image is a tag that moves, which the manual advises against.
func TestManifests_OfServersPinTheImage(t *testing.T) {
	t.Parallel()

	manifests := map[string][]string{}

	for name, page := range manual(t) {
		for _, snippet := range snippets(page) {
			manifests[name] = append(manifests[name], separator.Split(snippet.text, -1)...)
		}
	}

	samples, err := filepath.Glob("../../../deploy/samples/*.yaml")
	if err != nil || len(samples) == 0 {
		t.Fatalf("no samples: %v", err)
	}

	for _, name := range samples {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}

		manifests[name] = separator.Split(string(text), -1)
	}

	for name, texts := range manifests {
		for _, text := range texts {
			if serverKind.MatchString(text) && !pinnedImage.MatchString(text) {
				t.Errorf("%s: a manifest names no cumulative update as its image", name)
			}
		}
	}
}
