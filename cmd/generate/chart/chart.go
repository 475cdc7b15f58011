// Package chart writes the Helm chart in deploy/chart from what manifests.Render
// gives. The options of an installation are rendered with marks for values, and each
// mark becomes an expression over the chart's values: an object, a rule or an argument
// that Render gains is in the chart with the next `make generate`.
package chart

import (
	"bytes"
	"embed"
	"fmt"
	"io/fs"
	"strings"
	"text/template"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// Name of the chart.
const Name = "kubectl-mssql"

// files are the chart's own: values, schema, notes. What they tell of defaults stands
// between [[ and ]].
//
//go:embed all:files
var files embed.FS

// Files returns all files of the Helm chart, by path within its directory: the embedded ones, and the templates that
// are generated from the operator's manifests.
func Files() (map[string][]byte, error) {
	out, err := renderEmbeddedFiles()
	if err != nil {
		return nil, fmt.Errorf("write the chart: %w", err)
	}

	templates, err := objectTemplates()
	if err != nil {
		return nil, fmt.Errorf("write the chart: %w", err)
	}

	for name, text := range templates {
		out["templates/"+name] = text
	}

	return out, nil
}

// renderEmbeddedFiles returns the files of the chart that are not generated, such as values.yaml, with the product's
// defaults filled in. Their placeholders stand between [[ and ]], because {{ and }} belong to Helm.
func renderEmbeddedFiles() (map[string][]byte, error) {
	out := map[string][]byte{}
	defaults := map[string]any{
		"Version":    version.Get().Version,
		"Repository": manifests.Repository,
		"Namespace":  manifests.DefaultNamespace,
		"Options":    manifests.Default(),
	}

	err := fs.WalkDir(files, "files", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}

		text, err := files.ReadFile(path)
		if err != nil {
			return err
		}

		parsed, err := template.New(path).Delims("[[", "]]").Option("missingkey=error").Parse(string(text))
		if err != nil {
			return err
		}

		var rendered bytes.Buffer
		if err := parsed.Execute(&rendered, defaults); err != nil {
			return err
		}

		out[strings.TrimPrefix(path, "files/")] = rendered.Bytes()

		return nil
	})

	return out, err
}
