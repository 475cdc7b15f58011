package main

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/report/scenario"
)

// maxScenarioBytes scenario that is read: nine replicas with a thousand databases fit.
const maxScenarioBytes = 64 << 20

// extractScenario reads the failover decision that kubectl mssql report has captured, and writes it to out as a test
// case. The expected result is what the rules of this checkout decide.
func extractScenario(reportPath string, out io.Writer) error {
	report, err := os.Open(reportPath)
	if err != nil {
		return err
	}

	defer func() { _ = report.Close() }()

	text, err := findScenario(report)
	if err != nil {
		return fmt.Errorf("%s: %w", reportPath, err)
	}

	decision, err := scenario.Parse(text)
	if err != nil {
		return fmt.Errorf("%s: %w", reportPath, err)
	}

	text, err = scenario.Format(decision)
	if err != nil {
		return err
	}

	_, err = out.Write(text)

	return err
}

// findScenario returns the file decision/scenario.txt of a report, which is a tar.gz archive.
func findScenario(report io.Reader) ([]byte, error) {
	unzipped, err := gzip.NewReader(report)
	if err != nil {
		return nil, err
	}

	archive := tar.NewReader(unzipped)
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil, errors.New("it holds no decision/scenario.txt: the servers could not be looked at")
		}

		if err != nil {
			return nil, err
		}

		if path.Base(path.Dir(header.Name)) == "decision" && path.Base(header.Name) == "scenario.txt" {
			return io.ReadAll(io.LimitReader(archive, maxScenarioBytes))
		}
	}
}
