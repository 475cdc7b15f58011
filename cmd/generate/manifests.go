package main

import (
	"os"
	"path/filepath"

	"github.com/kubectl-mssql/kubectl-mssql/cmd/generate/apidoc"
	"github.com/kubectl-mssql/kubectl-mssql/cmd/generate/chart"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// writeManifests writes deploy/install.yaml, the Helm chart and the reference of the API.
func writeManifests() error {
	if err := writeInstallYAML("deploy"); err != nil {
		return err
	}

	if err := writeChart("deploy/chart"); err != nil {
		return err
	}

	page, err := apidoc.Markdown()
	if err != nil {
		return err
	}

	return os.WriteFile("docs/reference/api.md", []byte(page), 0o644)
}

// writeInstallYAML writes install.yaml, the manifests of an installation with the default options, into dir.
func writeInstallYAML(dir string) error {
	objects, err := manifests.Render(manifests.Default())
	if err != nil {
		return err
	}

	text, err := manifests.YAML(objects)
	if err != nil {
		return err
	}

	return os.WriteFile(filepath.Join(dir, "install.yaml"), text, 0o644)
}

// writeChart replaces the chart's directory, so that nothing of an older one is left.
func writeChart(dir string) error {
	files, err := chart.Files()
	if err != nil {
		return err
	}

	if err := os.RemoveAll(dir); err != nil {
		return err
	}

	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}

		if err := os.WriteFile(path, text, 0o644); err != nil {
			return err
		}
	}

	return nil
}

// writeChartArchive writes the Helm chart's archive into dir. It removes the archives of other versions first, because
// a release publishes every archive in dir.
func writeChartArchive(dir string) error {
	archive, err := chart.Package()
	if err != nil {
		return err
	}

	oldArchives, err := filepath.Glob(filepath.Join(dir, chart.Name+"-*.tgz"))
	if err != nil {
		return err
	}

	for _, path := range oldArchives {
		if err := os.Remove(path); err != nil {
			return err
		}
	}

	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}

	return os.WriteFile(filepath.Join(dir, chart.Name+"-"+version.Get().Version+".tgz"), archive, 0o644)
}
