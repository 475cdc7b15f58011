package docgen

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// Man gives the man pages by file name, section 1. Source is printed at the foot,
// such as "kubectl-mssql 0.1.0"; date is the release's day, or empty.
func Man(root *cobra.Command, source, date string) map[string]string {
	out := map[string]string{}

	pages := Pages(root)
	shared := SharedFlags(root)
	for i, p := range pages {
		all := shared
		if i > 0 {
			all = nil // they stand in the page of the program
		}

		out[manPageName(p.Path)+".1"] = renderManPage(p, all, source, date)
	}

	return out
}

func renderManPage(page Page, shared []Flag, source, date string) string {
	var b strings.Builder
	fmt.Fprintf(&b, ".\\\" Generated from the command tree; do not edit.\n")
	fmt.Fprintf(
		&b,
		".TH %s 1 %s %s %s\n",
		quoteRoff(strings.ToUpper(manPageName(page.Path))),
		quoteRoff(date),
		quoteRoff(source),
		quoteRoff("SQL Server in Kubernetes"),
	)
	fmt.Fprintf(&b, ".SH NAME\n%s \\- %s\n", escapeRoff(manPageName(page.Path)), escapeRoff(page.Short))
	fmt.Fprintf(&b, ".SH SYNOPSIS\n.B %s\n", escapeRoff(page.Use))

	text := page.Long
	if text == "" {
		text = page.Short + "."
	}

	b.WriteString(".SH DESCRIPTION\n")

	for i, para := range strings.Split(text, "\n\n") {
		if i > 0 {
			b.WriteString(".PP\n")
		}

		b.WriteString(roffLines(para))
	}

	if len(page.Aliases) > 0 {
		fmt.Fprintf(&b, ".PP\nAlso: %s.\n", escapeRoff(strings.Join(page.Aliases, ", ")))
	}

	for _, g := range page.Flags {
		manFlags(&b, strings.ToUpper(g.Title), g.Flags)
	}

	manFlags(&b, "FLAGS OF EVERY VERB", shared)

	if page.Example != "" {
		fmt.Fprintf(&b, ".SH EXAMPLES\n.nf\n%s.fi\n", roffLines(page.Example))
	}

	if page.Need != nil {
		b.WriteString(".SH PERMISSIONS\n")

		if len(page.Need.Rules) == 0 {
			fmt.Fprintf(&b, "%s.\n", escapeRoff(page.Need.None))
		}

		for _, rule := range page.Need.Rules {
			note := ""
			if rule.Optional {
				note = " (optional)"
			}

			fmt.Fprintf(
				&b,
				".TP\n.B %s\n%s, %s%s\n",
				escapeRoff(strings.Join(rule.Verbs, ",")+" "+rule.Name()),
				escapeRoff(string(rule.Scope)),
				escapeRoff(rule.Why),
				note,
			)
		}
	}

	var seeAlso []string
	if page.Parent != "" {
		seeAlso = append(seeAlso, page.Parent)
	}

	seeAlso = append(seeAlso, page.Children...)
	if len(seeAlso) > 0 {
		b.WriteString(".SH SEE ALSO\n")

		for i, s := range seeAlso {
			comma := ","
			if i == len(seeAlso)-1 {
				comma = ""
			}

			fmt.Fprintf(&b, ".BR %s (1)%s\n", escapeRoff(manPageName(s)), comma)
		}
	}

	return b.String()
}

func manFlags(b *strings.Builder, title string, flags []Flag) {
	if len(flags) == 0 {
		return
	}

	fmt.Fprintf(b, ".SH %s\n", title)

	for _, f := range flags {
		name := "--" + f.Name
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", " + name
		}

		if f.Value != "" {
			name += " " + f.Value
		}

		def := ""
		if f.Default != "" {
			def = " (default " + f.Default + ")"
		}

		fmt.Fprintf(b, ".TP\n.B %s\n%s", escapeRoff(name), roffLines(f.Usage+def))
	}
}

// roffLines escapes a text of several lines for roff. It also protects lines that begin like a roff request.
func roffLines(s string) string {
	var b strings.Builder
	for _, l := range strings.Split(s, "\n") {
		l = escapeRoff(l)
		if strings.HasPrefix(l, ".") || strings.HasPrefix(l, "'") {
			l = `\&` + l
		}

		b.WriteString(l + "\n")
	}

	return b.String()
}

// escapeRoff escapes backslashes and hyphens, which roff would otherwise interpret.
func escapeRoff(s string) string {
	return strings.NewReplacer(`\`, `\e`, "-", `\-`).Replace(s)
}

func quoteRoff(s string) string { return `"` + strings.ReplaceAll(escapeRoff(s), `"`, `\(dq`) + `"` }
