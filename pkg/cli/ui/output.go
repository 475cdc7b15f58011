package ui

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
)

// Output holds the flags -o and --template, and writes documents in kubectl's formats: json, yaml, name, jsonpath,
// go-template and their -file forms. A document is a struct with apiVersion and kind whose keys are always present.
type Output struct {
	printFlags  *genericclioptions.PrintFlags
	textFormats []string
}

// NewOutput creates an Output. texts names the command's additional text formats, such as "wide".
func NewOutput(texts ...string) *Output {
	p := genericclioptions.NewPrintFlags("")
	p.NamePrintFlags = nil // a document is not a Kubernetes object, so Write prints the names itself
	p.JSONYamlPrintFlags.ShowManagedFields = true

	return &Output{printFlags: p, textFormats: texts}
}

// AddTo registers the flags and the completion of their values.
func (f *Output) AddTo(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVarP(f.printFlags.OutputFormat, "output", "o", "", "Output format: "+strings.Join(f.Formats(), ", "))
	flags.StringVar(f.printFlags.TemplatePrinterFlags.TemplateArgument, "template", "",
		"Template text or file for -o go-template, go-template-file, jsonpath, jsonpath-file")
	allowMissingKeys := true

	f.printFlags.TemplatePrinterFlags.AllowMissingKeys = &allowMissingKeys
	completions := []cobra.Completion{}
	for _, format := range f.Formats() {
		if strings.HasSuffix(format, "=…") {
			format = strings.TrimSuffix(format, "…")
		}

		completions = append(completions, format)
	}

	_ = cmd.RegisterFlagCompletionFunc("output",
		cobra.FixedCompletions(completions, cobra.ShellCompDirectiveNoFileComp|cobra.ShellCompDirectiveNoSpace))
}

// Formats lists the accepted formats, for help and error messages.
func (f *Output) Formats() []string {
	return append(slices.Clone(f.textFormats), "json", "yaml", "name", "jsonpath=…", "go-template=…")
}

// Format is the value of -o.
func (f *Output) Format() string { return *f.printFlags.OutputFormat }

// Set selects a format without a command line.
func (f *Output) Set(format string) { *f.printFlags.OutputFormat = format }

// Text reports whether the output is for people: no format, or one of the command's own.
func (f *Output) Text() bool { return f.Format() == "" || slices.Contains(f.textFormats, f.Format()) }

// JSONOrYAML reports whether whole documents are written.
func (f *Output) JSONOrYAML() bool { return f.Format() == "json" || f.Format() == "yaml" }

// Validate refuses an unknown format before anything is read or changed.
func (f *Output) Validate() error {
	if f.Text() || f.JSONOrYAML() || f.Format() == "name" {
		return nil
	}

	if _, err := f.printFlags.ToPrinter(); err != nil {
		if genericclioptions.IsNoCompatiblePrinterError(err) {
			err = fmt.Errorf("unknown output format %q", f.Format())
		}

		return exit.With(exit.Usage, "use one of: "+strings.Join(f.Formats(), ", "), err)
	}

	return nil
}

// Write writes the document in the selected format. With compact, JSON takes one line and YAML starts with a separator,
// for streams of documents. names holds the TYPE/NAME lines that -o name prints.
func (f *Output) Write(w io.Writer, doc any, compact bool, names ...string) error {
	w = iostreams.Verbatim(w)

	switch f.Format() {
	case "name":
		for _, n := range names {
			if _, err := fmt.Fprintln(w, iostreams.EscapeLine(n)); err != nil {
				return err
			}
		}

		return nil
	case "json":
		enc := json.NewEncoder(w)
		enc.SetEscapeHTML(false)

		if !compact {
			enc.SetIndent("", "  ")
		}

		return enc.Encode(doc)
	case "yaml":
		text, err := yaml.Marshal(doc)
		if err != nil {
			return fmt.Errorf("write the document: %w", err)
		}

		if compact {
			text = append([]byte("---\n"), text...)
		}

		_, err = w.Write(text)

		return err
	}

	printer, err := f.printFlags.ToPrinter()
	if err != nil {
		return f.Validate()
	}

	text, err := json.Marshal(doc)
	if err != nil {
		return fmt.Errorf("write the document: %w", err)
	}

	var object unstructured.Unstructured
	if err := json.Unmarshal(text, &object.Object); err != nil {
		return fmt.Errorf("write the document: %w", err)
	}

	if object.GetKind() == "" {
		return errors.New("write the document: it has no kind")
	}

	if err := printer.PrintObj(&object, w); err != nil {
		return exit.With(exit.Usage, "the keys are those of -o json", err)
	}

	_, err = fmt.Fprintln(w)

	return err
}
