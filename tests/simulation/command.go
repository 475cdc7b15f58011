//go:build linux

package simulation

import (
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/spf13/pflag"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
)

// command is a command line, as the shell and then the plugin or kubectl understand it.
type command struct {
	line string
	// verb is that of the plugin, such as "failover". A verb of kubectl itself is written as in "kubectl taint".
	verb  string
	args  []string
	flags *pflag.FlagSet

	// printRunbook runs a command with the verb explain, which needs no cluster, and returns what it prints. It is nil
	// for kubectl's own verbs.
	printRunbook func() (string, error)
}

// parsedCommands has a command for each line that any schedule has parsed. Cobra never frees a command tree whose
// flags have completions, so a new tree for each line on each screen would fill the memory of a long run.
var parsedCommands sync.Map

// parseCommand parses a line that begins with "kubectl ". Schedules share the result, and must not change it.
func parseCommand(line string) (command, error) {
	stored, _ := parsedCommands.Load(line)
	if known, isKnown := stored.(command); isKnown {
		return known, nil
	}

	parsed, err := parseNewCommand(line)
	if err != nil {
		return command{}, err
	}

	// The first visit sorts the flags, which must not happen in two schedules at once.
	parsed.flags.Visit(func(*pflag.Flag) {})
	parsedCommands.Store(line, parsed)

	return parsed, nil
}

// parseNewCommand parses a line without the cache. Of kubectl's own verbs, it parses the flags only of those that the
// person can run.
func parseNewCommand(line string) (command, error) {
	words, err := splitWords(line)
	if err != nil {
		return command{}, err
	}

	if words[1] == "mssql" {
		return parsePluginCommand(line, words[2:])
	}

	parsed := command{line: line, verb: "kubectl " + words[1], flags: pflag.NewFlagSet("", pflag.ContinueOnError)}
	if effectsByVerb()[parsed.verb] == nil {
		return parsed, nil // the person never runs it
	}

	parsed.flags.StringP("namespace", "n", "", "")
	parsed.flags.StringP("patch", "p", "", "")
	parsed.flags.String("type", "", "")

	if err := parsed.flags.Parse(words[2:]); err != nil {
		return command{}, err
	}

	parsed.args = parsed.flags.Args()
	if parsed.verb != "kubectl taint" && parsed.flagValue("namespace") != namespace {
		return command{}, errors.New("it is for another namespace")
	}

	return parsed, nil
}

// parsePluginCommand parses the words after "kubectl mssql" with the plugin's own verbs, flags and checks of arguments.
func parsePluginCommand(line string, words []string) (command, error) {
	streams, _, output, _ := iostreams.Test()
	root := cli.NewRoot("kubectl-mssql", streams)

	found, rest, err := root.Find(words)
	if err != nil {
		return command{}, err
	}

	err = errors.Join(
		found.ParseFlags(rest),
		found.ValidateArgs(found.Flags().Args()),
		found.ValidateRequiredFlags(),
		found.ValidateFlagGroups(),
	)
	if err != nil {
		return command{}, err
	}

	parsed := command{
		line:  line,
		verb:  strings.TrimPrefix(found.CommandPath(), root.CommandPath()+" "),
		args:  found.Flags().Args(),
		flags: found.Flags(),
		printRunbook: sync.OnceValues(func() (string, error) {
			err := found.RunE(found, found.Flags().Args())
			return output.String(), err
		}),
	}

	isForGroup := found.Flags().Arg(0) == groupName && parsed.flagValue("namespace") == namespace
	if !isForGroup && effectsByVerb()[parsed.verb] != nil {
		return command{}, errors.New("it is for another group")
	}

	return parsed, nil
}

// splitWords splits a line into words as a POSIX shell does. It knows quotes and backslashes, and returns an error for
// each character at which a shell would do more than that.
func splitWords(line string) ([]string, error) {
	var words []string
	var word strings.Builder
	var quote rune
	var isInWord, isEscaped bool

	for _, char := range line + " " {
		switch {
		case isEscaped:
			word.WriteRune(char)
			isEscaped = false
		case char == quote:
			quote = 0
		case quote == '"' && strings.ContainsRune("$`\\", char),
			quote == 0 && strings.ContainsRune("$`;&|<>()[]{}*?#~", char):
			return nil, fmt.Errorf("a shell would interpret %q", char)
		case quote != 0:
			word.WriteRune(char)
		case char == ' ':
			if isInWord {
				words = append(words, word.String())
			}

			word.Reset()
		case char == '\\':
			isEscaped = true
		case char == '\'' || char == '"':
			quote = char
		default:
			word.WriteRune(char)
		}

		isInWord = char != ' ' || word.Len() > 0
	}

	if quote != 0 || isInWord {
		return nil, errors.New("a shell would wait for the rest of the command")
	}

	return words, nil
}

// flagValue returns the value of a flag, or "" if the command line does not set it.
func (c command) flagValue(name string) string {
	if !c.flags.Changed(name) {
		return ""
	}

	return c.flags.Lookup(name).Value.String()
}

// sqlBatches returns the T-SQL that the verb sql would run.
func (c command) sqlBatches() []string {
	batches, _ := c.flags.GetStringArray("query") // other verbs have none
	return batches
}

// runsStatement reports whether the command runs T-SQL that has this text.
func (c command) runsStatement(text string) bool {
	return strings.Contains(strings.Join(c.sqlBatches(), "\n"), text)
}

// replicaName returns the name of the one replica that the command acts on, or "".
func (c command) replicaName() string {
	switch c.verb {
	case "sql":
		if replicas, _ := c.flags.GetStringArray("replica"); len(replicas) == 1 {
			return replicas[0]
		}
	case "failover":
		return c.flagValue("to")
	case "reinit", "kubectl taint": // a node has the name of its replica
		return c.flags.Arg(1)
	case "kubectl delete":
		if name, isVolume := strings.CutPrefix(c.flags.Arg(0), "pvc/data-"); isVolume {
			return name
		}
	}

	return ""
}

// canonicalForm returns a text that is equal for two ways to write the same command.
func (c command) canonicalForm() string {
	text := c.verb + " " + strings.Join(c.args, " ")
	c.flags.Visit(func(f *pflag.Flag) { text += " --" + f.Name + "=" + f.Value.String() })

	return text
}
