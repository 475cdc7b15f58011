package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// InstanceInput holds what BuildInstance needs: the instance and the related state that was read. The
// fields mean the same as in Input.
type InstanceInput struct {
	Instance *v1alpha1.SQLServerInstance
	Pods     map[string]PodFacts
	PodsRead bool
	Reports  map[string]managerapi.Report
	Operator *Operator
	Now      time.Time
	Plugin   string
	Self     cmdline.Program
	Events   []cluster.Event // with -vv
	Errors   []ReadError
	Taints   *Taints
	Declared []v1alpha1.SQLServerDatabase
	Logins   []v1alpha1.SQLServerLogin

	RecoveryKeySaved *bool
}

// isOperatorDown reports whether it is known that no operator is running.
func (in InstanceInput) isOperatorDown() bool { return in.Operator != nil && in.Operator.Ready == 0 }

// BuildInstance derives the status of a standalone instance. It is pure.
func BuildInstance(in InstanceInput) InstanceDocument {
	instance := in.Instance

	d := InstanceDocument{
		APIVersion:         cmdline.APIVersion,
		Kind:               KindInstance,
		Namespace:          instance.Namespace,
		Name:               instance.Name,
		Phase:              string(instance.Status.Phase),
		Reason:             instance.Status.Reason,
		Endpoint:           instance.Status.Endpoint,
		State:              "?",
		ServerVersion:      instance.Status.Version,
		PluginVersion:      in.Plugin,
		Operator:           in.Operator,
		Problems:           []Problem{},
		Conditions:         conditionsOf(instance.Status.Conditions),
		Errors:             append([]ReadError{}, in.Errors...),
		ObservedGeneration: instance.Status.ObservedGeneration,
		specUnprocessed:    isSpecUnprocessed(instance.Status.ObservedGeneration, instance.Generation),
		Paused:             pauseOf(server.Of(instance)),
		Events:             append([]cluster.Event{}, in.Events...),
	}
	d.Certificates = certificatesOf(instance.Status.Certificates)
	if d.Phase == "" {
		d.Phase = string(v1alpha1.PhasePending)
		d.Reason = "the operator has not processed it yet"
	}

	for _, c := range instance.Status.Conditions {
		if c.Type == v1alpha1.ConditionAvailable {
			d.Writable = c.Status == metav1.ConditionTrue
		}
	}

	pod := instance.Name + "-0"
	if facts, ok := in.Pods[pod]; ok {
		d.Since = humanize.Instant(facts.Created)
		d.Node = facts.Node
		d.Ready = facts.Ready
		d.Waiting = facts.Waiting
	} else if in.PodsRead {
		d.State = "missing"
	}

	if report, ok := in.Reports[pod]; ok {
		d.State = report.Server
	}

	d.addFenceProblems(in)

	if d.Paused != nil {
		d.addProblem(v1alpha1.ReasonPaused, d.Paused.problemMessage(), in.Self.Command("resume", d.Name))

		if v1alpha1.Phase(d.Phase) == v1alpha1.PhasePaused {
			d.Reason = d.Paused.summaryText(in.Now)
		}
	}

	d.detectOutdatedStatus(in)
	d.addProblems(in)
	d.Problems = withDeclaredProblems(d.Problems, server.Of(instance), in.Declared, in.Logins, in.Self)

	d.Volumes = measuredVolumes(&instance.Spec.Storage, in.Reports)
	d.OldLevels = oldLevels(in.Reports[pod])
	d.Drain = drainOf(instance.Status.Drain)
	d.OtherManagers = otherManagers(in.Operator, in.Reports)
	d.setBackups(in)
	d.Encryption = EncryptionOf(server.Of(instance), d.Doubt != nil || in.isOperatorDown())
	d.Restore = instance.Status.Restore
	d.PasswordRotation = instance.Status.PasswordRotation

	d.KeyVersions = keyVersions(instance, in.Reports)
	d.KeyVersionZero = podsWithKeyVersionZero(d.KeyVersions, in.Reports)

	d.setLevel(in)
	d.applyStandby(in)
	d.warnOfFullVolume(in)
	d.unavailableDatabase = warnOfUnavailableDatabase(server.Of(instance), &d.Reason, &d.Level, &d.ExitCode)

	return d
}

// setLevel sets the level and the exit code from the phase. If no operator is running, it sets the phase to
// Unattended, and the server's own report decides whether writes work.
func (d *InstanceDocument) setLevel(in InstanceInput) {
	switch {
	case in.isOperatorDown():
		d.Phase = PhaseUnattended
		d.Reason = "no operator is running"

		d.Level = LevelWarn
		d.ExitCode = exitDegraded
		if report, ok := in.Reports[d.Name+"-0"]; ok {
			d.Writable = report.Problem == "" && len(report.Unusable) == 0
		}

		if !d.Writable {
			d.Level = LevelBad
			d.ExitCode = exitWritesDown
		}
	case v1alpha1.Phase(d.Phase) == v1alpha1.PhaseRunning:
		d.Level = LevelOK
	case v1alpha1.Phase(d.Phase) == v1alpha1.PhaseFailed:
		d.Level = LevelBad
		d.ExitCode = exitWritesDown
	default:
		d.Level = LevelWarn
		d.ExitCode = exitWritesDown
		if d.Writable {
			d.ExitCode = exitDegraded
		}
	}
}

// addFenceProblems marks the instance as fenced and adds a problem, if its annotation lists a fence.
func (d *InstanceDocument) addFenceProblems(in InstanceInput) {
	fences, err := v1alpha1.ParseFenced(in.Instance.Annotations[v1alpha1.AnnotationFenced])
	if err != nil {
		return // the operator says so in a condition
	}

	for _, fence := range fences {
		d.Fenced = true

		text := d.Name + " is fenced"
		if fence.By != "" {
			text += " by " + fence.By
		}

		if fence.Reason != "" {
			text += fmt.Sprintf(": %q", fence.Reason)
		}

		d.addProblem("ReplicaFenced", text, in.Self.Command("fence off", d.Name, fence.Replica))
	}
}

func (d *InstanceDocument) addProblem(reason, message string, fix ...string) {
	d.Problems = append(d.Problems, Problem{
		Code:    reasons.Code(reason),
		Reason:  reason,
		Message: message,
		Fix:     append([]string{}, fix...),
		Topic:   "",
	})
}

// addProblems lists what needs attention, each with the commands to run next.
func (d *InstanceDocument) addProblems(in InstanceInput) {
	if in.isOperatorDown() {
		d.addProblem("OperatorSilent",
			fmt.Sprintf("the operator in namespace %s has no ready pod: the instance is not monitored",
				in.Operator.Namespace),
			in.Self.Kubectl("get pods -n %s", in.Operator.Namespace))
	}

	d.Problems = append(d.Problems, problemsInStatus(server.Of(in.Instance), in.Self, in.Taints, false)...)

	// Say why the pod does not run, unless the operator has already reported the same cause.
	cause := strings.TrimSuffix(strings.TrimPrefix(d.Waiting, pendingPodPrefix), ".")
	mentionsCause := func(p Problem) bool { return strings.Contains(p.Message, cause) }
	if cause != "" && !d.Ready && !slices.ContainsFunc(d.Problems, mentionsCause) {
		text, fix := in.Taints.extendProblem(in.Self, d.Waiting, []string{in.Self.Command("events", d.Name)})
		d.addProblem("ReplicaInTrouble", text, fix...)
	}

	if r, ok := in.Reports[d.Name+"-0"]; ok && r.Problem != "" {
		d.addProblem("ReplicaInTrouble", r.Problem, in.Self.Command("logs", d.Name))
	}
}
