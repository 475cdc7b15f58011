package reasons

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Step is one usual step of a reason. A screen fills in the places of its command, and a runbook prints placeholders.
type Step struct {
	// Step has no command. That is rendered from command.
	advice.Step
	command command
	// WhyNoCommand is set if the step has no command.
	WhyNoCommand WhyNoCommand
	// reporters lists the resources to whose findings the step applies. It is empty if it applies to all.
	reporters []reporter
}

// reporter is a kind of resource that has findings. It has the value of [Places.ObjectKind].
type reporter string

const (
	ofServer   reporter = ""
	ofDatabase reporter = "sqlserverdatabase"
	ofLogin    reporter = "sqlserverlogin"
)

// WhyNoCommand says why no command can carry out a step. It keeps an author from forgetting one, and is not printed.
type WhyNoCommand string

const (
	outsideKubernetes WhyNoCommand = "it concerns hardware, a network or a service outside Kubernetes"
	inOwnSystems      WhyNoCommand = "it concerns your own applications, scripts or files"
	dependsOnError    WhyNoCommand = "only the message says what to change"
	endsByItself      WhyNoCommand = "it ends by itself"
)

// These places can stand anywhere in an argument of a command.
const (
	atServer   = "\x00server"
	atKind     = "\x00kind"
	atReplica  = "\x00replica"
	atDatabase = "\x00database"
	atLogin    = "\x00login"
	// atFirstReplica is the replica that restores a whole server.
	atFirstReplica = "\x00first replica"
	// atLogSizeFlag is the flag of resize for the volume that has the transaction logs.
	atLogSizeFlag = "\x00flag"
	// atIdentifier is the database, in the brackets of T-SQL.
	atIdentifier = "\x00identifier"
	// atObjectKind and atObject are the SQLServerDatabase or the SQLServerLogin.
	atObjectKind = "\x00type of object"
	atObject     = "\x00object"
	// atReporterKind and atReporter are the resource that has the finding: that object, or else the server.
	atReporterKind = "\x00type of reporter"
	atReporter     = "\x00name of reporter"
)

// Places has the values for the places of a command. One that is empty is printed as a placeholder, such as REPLICA.
type Places struct {
	Namespace, Server string
	// Kind is that of the server, as kubectl takes it.
	Kind                     string
	Replica, Database, Login string
	FirstReplica             string
	// LogSizeFlag is the flag of resize for the volume that has the transaction logs, without its dashes.
	LogSizeFlag string
	// ObjectKind and Object are set for a finding of a SQLServerDatabase or a SQLServerLogin.
	ObjectKind, Object string
}

type command struct {
	arguments    []string
	isNamespaced bool
}

// needsGroup reports whether the command has a verb of the plugin that refuses an instance.
func (c command) needsGroup() bool {
	return len(c.arguments) > 1 && c.arguments[0] == "mssql" &&
		(c.arguments[1] == "failover" || c.arguments[1] == "scale")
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

// only returns the step as one for the findings of these resources.
func (s Step) only(reporters ...reporter) Step {
	s.reporters = reporters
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
		end := slices.Index(arguments, "--") // What follows it is for another program.
		if end < 0 {
			end = len(arguments)
		}

		arguments = slices.Insert(arguments, end, "-n", places.Namespace)
	}

	replacer := places.replacer()
	for i, argument := range arguments {
		arguments[i] = advice.QuoteArgument(replacer.Replace(argument))
	}

	step.Command = "kubectl " + strings.Join(arguments, " ")

	return step
}

func (p Places) replacer() *strings.Replacer {
	return strings.NewReplacer(
		atServer, cmp.Or(p.Server, "NAME"),
		atKind, cmp.Or(p.Kind, "KIND"),
		atReplica, cmp.Or(p.Replica, "REPLICA"),
		atDatabase, argumentOr(p.Database, "DATABASE"),
		atIdentifier, tsql.Ident(cmp.Or(p.Database, "DATABASE")),
		atLogin, argumentOr(p.Login, "LOGIN"),
		atFirstReplica, cmp.Or(p.FirstReplica, "NAME-0"),
		atLogSizeFlag, "--"+cmp.Or(p.LogSizeFlag, "storage"),
		atObjectKind, cmp.Or(p.ObjectKind, "KIND"),
		atObject, cmp.Or(p.Object, "OBJECT"),
		atReporterKind, cmp.Or(p.ObjectKind, p.Kind, "KIND"),
		atReporter, cmp.Or(p.Object, p.Server, "NAME"),
	)
}

// argumentOr returns the placeholder for a name that is empty, or would be taken for a flag.
func argumentOr(name, placeholder string) string {
	if name == "" || strings.HasPrefix(name, "-") {
		return placeholder
	}

	return name
}

// StepsAt returns the usual steps of the reason for a server, or for one of its databases or logins.
func (e Entry) StepsAt(places Places) (steps []advice.Step) {
	for _, step := range e.Steps {
		if places.Kind == "sqlserverinstance" && step.command.needsGroup() {
			continue
		}

		if len(step.reporters) == 0 || slices.Contains(step.reporters, reporter(places.ObjectKind)) {
			steps = append(steps, step.At(places))
		}
	}

	return steps
}

// withStepsInRunbook returns the entry with its steps in front of the runbook's further lines. Neither list is nil,
// because JSON must have [] and not null.
func (e Entry) withStepsInRunbook() Entry {
	looks, cures := []string{}, []string{}

	for _, step := range e.Steps {
		// The command ends the line, so that a reader can find it.
		line := step.Action
		if step.Cost != "" {
			line += " (" + step.Cost + ")"
		}

		if step.WhyNoCommand != "" {
			line += "."
		} else {
			line += ": " + step.At(Places{}).Command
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
