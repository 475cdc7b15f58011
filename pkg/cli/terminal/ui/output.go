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

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
)

// Output holds the flags -o and --template, and writes documents in kubectl's formats: json, yaml, name, jsonpath,
// go-template and their -file forms. A document is a struct with apiVersion and kind whose keys are always present.
type Output struct {
	printFlags  *genericclioptions.PrintFlags
	textFormats []string
}

// NewOutput creates the holder of a command's flags -o and --template. textFormats names the command's own formats for
// people, such as "wide".
func NewOutput(textFormats ...string) *Output {
	printFlags := genericclioptions.NewPrintFlags("")
	printFlags.NamePrintFlags = nil // a document is not a Kubernetes object, so Write prints the names itself
	printFlags.JSONYamlPrintFlags.ShowManagedFields = true

	return &Output{printFlags: printFlags, textFormats: textFormats}
}

// AddTo adds the flags -o and --template to a command, with shell completion for the formats.
func (o *Output) AddTo(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVarP(o.printFlags.OutputFormat, "output", "o", "", "Output format: "+strings.Join(o.Formats(), ", "))
	flags.StringVar(o.printFlags.TemplatePrinterFlags.TemplateArgument, "template", "",
		"Template text or file for -o go-template, go-template-file, jsonpath, jsonpath-file")
	allowMissingKeys := true

	o.printFlags.TemplatePrinterFlags.AllowMissingKeys = &allowMissingKeys
	completions := []cobra.Completion{}
	for _, format := range o.Formats() {
		// Complete "jsonpath=…" as "jsonpath=", so that the user can type the template.
		if strings.HasSuffix(format, "=…") {
			format = strings.TrimSuffix(format, "…")
		}

		completions = append(completions, format)
	}

	_ = cmd.RegisterFlagCompletionFunc("output",
		cobra.FixedCompletions(completions, cobra.ShellCompDirectiveNoFileComp|cobra.ShellCompDirectiveNoSpace))
}

// Formats lists the accepted formats, for help and error messages.
func (o *Output) Formats() []string {
	return append(slices.Clone(o.textFormats), "json", "yaml", "name", "jsonpath=…", "go-template=…")
}

// Format is the value of -o.
func (o *Output) Format() string { return *o.printFlags.OutputFormat }

// Set selects a format without a command line.
func (o *Output) Set(format string) { *o.printFlags.OutputFormat = format }

// IsText reports whether the output is for people: no format, or one of the command's own.
func (o *Output) IsText() bool { return o.Format() == "" || slices.Contains(o.textFormats, o.Format()) }

// JSONOrYAML reports whether whole documents are written.
func (o *Output) JSONOrYAML() bool { return o.Format() == "json" || o.Format() == "yaml" }

// Validate refuses an unknown format before anything is read or changed.
func (o *Output) Validate() error {
	if o.IsText() || o.JSONOrYAML() || o.Format() == "name" {
		if *o.printFlags.TemplatePrinterFlags.TemplateArgument != "" {
			return exit.Errorf(exit.Usage, "use it with -o go-template or -o jsonpath",
				"--template has no effect on this output format")
		}

		return nil
	}

	if _, err := o.printFlags.ToPrinter(); err != nil {
		if genericclioptions.IsNoCompatiblePrinterError(err) {
			err = fmt.Errorf("unknown output format %q", o.Format())
		}

		return exit.With(exit.Usage, "use one of: "+strings.Join(o.Formats(), ", "), err)
	}

	return nil
}

// Write writes the document in the selected format. With compact, JSON takes one line and YAML starts with a separator,
// for streams of documents. names holds the TYPE/NAME lines that -o name prints.
func (o *Output) Write(w io.Writer, doc any, compact bool, names ...string) error {
	w = iostreams.Verbatim(w)

	switch o.Format() {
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

	return o.writeWithTemplate(w, doc)
}

// writeWithTemplate writes a document in the format jsonpath or go-template. It uses kubectl's printers, which need a
// Kubernetes object, so it converts the document through JSON.
func (o *Output) writeWithTemplate(w io.Writer, doc any) error {
	printer, err := o.printFlags.ToPrinter()
	if err != nil {
		return o.Validate() // It returns the same error, with a hint.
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
