package reasons

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// Step is one usual step of a reason. A screen fills in the places of its command, and a runbook prints placeholders.
type Step struct {
	// Step has no command. That is rendered from command.
	advice.Step
	command command
	// WhyNoCommand is set if the step has no command.
	WhyNoCommand WhyNoCommand
}

// WhyNoCommand says why no command can carry out a step.
type WhyNoCommand string

const (
	outsideKubernetes WhyNoCommand = "it concerns hardware, a network or a service outside Kubernetes"
	inOwnSystems      WhyNoCommand = "it concerns the user's own applications, scripts or files"
	dependsOnError    WhyNoCommand = "only the error of the finding says what to change"
	endsByItself      WhyNoCommand = "it ends by itself"
)

// These places can stand anywhere in an argument of a command.
const (
	atServer   = "\x00server"
	atKind     = "\x00kind"
	atReplica  = "\x00replica"
	atDatabase = "\x00database"
	// atIdentifier is the database, in the brackets of T-SQL.
	atIdentifier = "\x00identifier"
	// atObject is the name of the SQLServerDatabase or the SQLServerLogin.
	atObject = "\x00object"
	// atReporterKind and atReporter are the resource that has the finding: that object, or else the server.
	atReporterKind = "\x00type of reporter"
	atReporter     = "\x00name of reporter"
)

// Places has the values for the places of a command. One that is empty is printed as a placeholder, such as REPLICA.
type Places struct {
	Namespace, Server string
	// Kind is that of the server, as kubectl takes it.
	Kind              string
	Replica, Database string
	// ObjectKind and Object are set for a finding of a SQLServerDatabase or a SQLServerLogin.
	ObjectKind, Object string
}

type command struct {
	arguments    []string
	isNamespaced bool
}

// The tables call the following functions hundreds of times, and inlined copies would add 100 kB to the binary.

//go:noinline
func plugin(arguments ...string) command { return kubectl(append([]string{"mssql"}, arguments...)...) }

//go:noinline
func kubectl(arguments ...string) command { return command{arguments: arguments, isNamespaced: true} }

// kubectlForCluster returns a command about nodes or other objects that have no namespace.
func kubectlForCluster(arguments ...string) command { return command{arguments: arguments} }

// do returns a step that ends the problem.
//
//go:noinline
func do(action string, with command) Step { return Step{Step: advice.Do(action, ""), command: with} }

// look returns a step that shows more about the problem.
//
//go:noinline
func look(action string, with command) Step {
	return Step{Step: advice.Look(action, ""), command: with}
}

// byHand returns a step that ends the problem, and has no command.
//
//go:noinline
func byHand(action string, why WhyNoCommand) Step {
	return Step{Step: advice.Do(action, ""), WhyNoCommand: why}
}

// then returns the step as one that continues the step before it.
func (s Step) then() Step {
	s.Continues = true
	return s
}

// interrupting returns the step with the downtime that it causes.
func (s Step) interrupting(cost string) Step {
	s.Step = s.Interrupting(cost)
	return s
}

// At returns the step with its command for a server, or with placeholders for the zero value.
func (s Step) At(places Places) advice.Step {
	step := s.Step
	step.IsUsual = true

	if len(s.command.arguments) == 0 {
		return step
	}

	arguments := slices.Clone(s.command.arguments)
	if s.command.isNamespaced && places.Namespace != "" {
		arguments = append(arguments, "-n", places.Namespace)
	}

	replacer := places.replacer()
	for i, argument := range arguments {
		arguments[i] = advice.QuoteArgument(replacer.Replace(argument))
	}

	step.Command = "kubectl " + strings.Join(arguments, " ")

	return step
}

func (p Places) replacer() *strings.Replacer {
	database := cmp.Or(p.Database, "DATABASE")
	identifier := "[" + strings.ReplaceAll(database, "]", "]]") + "]"

	if strings.HasPrefix(database, "-") { // It would be taken for a flag.
		database = "DATABASE"
	}

	return strings.NewReplacer(
		atServer, cmp.Or(p.Server, "NAME"),
		atKind, cmp.Or(p.Kind, "KIND"),
		atReplica, cmp.Or(p.Replica, "REPLICA"),
		atDatabase, database,
		atIdentifier, identifier,
		atObject, cmp.Or(p.Object, "OBJECT"),
		atReporterKind, cmp.Or(p.ObjectKind, p.Kind, "KIND"),
		atReporter, cmp.Or(p.Object, p.Server, "NAME"),
	)
}

// StepsAt returns the usual steps of the reason for a server.
func (e Entry) StepsAt(places Places) (steps []advice.Step) {
	for _, step := range e.Steps {
		steps = append(steps, step.At(places))
	}

	return steps
}

// withStepsInRunbook returns the entry with its steps in front of the runbook's further lines. Neither list is nil,
// because JSON must have [] and not null.
func (e Entry) withStepsInRunbook() Entry {
	looks, cures := []string{}, []string{}

	for _, step := range e.StepsAt(Places{}) {
		// The command ends the line, so that a reader can find it.
		line := step.Action
		if step.Cost != "" {
			line += " (" + step.Cost + ")"
		}

		if step.Command == "" {
			line += "."
		} else {
			line += ": " + step.Command
		}

		if step.OnlyLooks {
			looks = append(looks, line)
		} else {
			cures = append(cures, line)
		}
	}

	e.Look, e.Do = append(looks, e.Look...), append(cures, e.Do...)

	return e
}
