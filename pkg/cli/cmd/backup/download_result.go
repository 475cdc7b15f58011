package backup

import (
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/download"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// downloadResult is the document of backup download. Every key is always present, and lists are never null.
type downloadResult struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	DryRun     bool   `json:"dryRun"`
	Archive    string `json:"archive"`
	Database   string `json:"database"`
	// Until is the moment up to which the script restores all commits.
	Until time.Time `json:"until"`
	// PartlyUntil is later than Until if the script also restores some of the commits between the two.
	PartlyUntil time.Time        `json:"partlyUntil"`
	Script      string           `json:"script"`
	Bytes       int64            `json:"bytes"`
	Files       []downloadedFile `json:"files"`
	// Certificates are the thumbprints of those that a restore needs.
	Certificates []string `json:"certificates"`
	Notes        []string `json:"notes"`
}

type downloadedFile struct {
	Path   string     `json:"path"`
	Kind   chain.Kind `json:"kind"`
	Bytes  int64      `json:"bytes"`
	SHA256 string     `json:"sha256"`
}

func (o *downloadOptions) newResult(planned *download.Download) downloadResult {
	result := downloadResult{
		APIVersion:   cmdline.APIVersion,
		Kind:         "BackupDownload",
		DryRun:       o.dryRun,
		Archive:      planned.Request.Archive,
		Database:     planned.Request.Database,
		Until:        planned.Until().UTC(),
		PartlyUntil:  planned.PartlyUntil().UTC(),
		Script:       filepath.Join(o.to, download.ScriptName),
		Bytes:        planned.Plan.Bytes(),
		Certificates: planned.Certificates(),
		Notes:        append([]string{}, planned.Plan.Notes...),
	}

	for _, file := range planned.Files() {
		result.Files = append(result.Files, downloadedFile{
			Path:   filepath.Join(o.to, file.Name),
			Kind:   file.Kind,
			Bytes:  file.Bytes,
			SHA256: file.SHA256,
		})

		if file.SHA256 == "" {
			result.Notes = append(result.Notes,
				"only the size of "+file.Name+" is checked: its manifest has no SHA-256")
		}
	}

	if name := planned.RestoredName(); name != result.Database {
		result.Notes = append(result.Notes, result.Database+" is a system database, so "+download.ScriptName+
			" restores it as the user database "+name)
	}

	return result
}

// printDownload prints the result in the format that -o selects. The names of -o name are the paths of the files.
func (o *downloadOptions) printDownload(planned *download.Download, progress *ui.Progress) error {
	result := o.newResult(planned)
	if o.Output.IsText() {
		_, err := fmt.Fprint(o.Streams.Out, o.describeResult(planned, result))
		return err
	}

	// Names and templates leave out how the files differ from the request, so that goes to standard error.
	if !o.Output.JSONOrYAML() {
		if result.PartlyUntil.After(result.Until) {
			progress.Warn("the files have %s", planned.DescribeCommits(o.localZone()))
		}

		for _, note := range result.Notes {
			progress.Warn("%s", backups.Printable(note))
		}
	}

	var paths []string
	for _, file := range result.Files {
		paths = append(paths, file.Path)
	}

	const compact = false

	return o.Output.Write(o.Streams.Out, result, compact, append(paths, result.Script)...)
}

func (o *downloadOptions) describeResult(planned *download.Download, result downloadResult) string {
	var text strings.Builder
	addLine := func(label, value string) { fmt.Fprintf(&text, "  %-12s %s\n", label, value) }

	verb := "Downloaded"
	if o.dryRun {
		verb = "Would download"
	}

	fmt.Fprintf(&text, "%s %s to %s\n", verb, backups.Printable(result.Database), backups.Printable(o.to))
	addLine("contains", planned.DescribeCommits(o.localZone()))
	addLine("backups", describeFiles(planned)+", from archive "+result.Archive)

	for _, thumbprint := range result.Certificates {
		addLine("certificate", "a restore needs the one with the thumbprint "+backups.Printable(thumbprint))
	}

	if len(result.Certificates) > 0 {
		addLine("", "it is not downloaded: use BACKUP CERTIFICATE on the server, or the recovery key and the steps in "+
			result.Archive+"/RESTORE.txt in the store")
	}

	for _, note := range result.Notes {
		addLine("note", backups.Printable(note))
	}

	if !o.dryRun {
		addLine("restore", "check the first lines of the script, and run: sqlcmd -S SERVER -b -i "+
			advice.Quote(result.Script))
	}

	return text.String()
}

func (o *downloadOptions) localZone() *time.Location { return o.Factory.Clock().Now().Location() }
