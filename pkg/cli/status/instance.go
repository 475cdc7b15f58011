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
	Errors   []Unseen
	Taints   *Taints
	Declared []v1alpha1.SQLServerDatabase
	Logins   []v1alpha1.SQLServerLogin

	RecoveryKeySaved *bool
}

// BuildInstance derives the status of a standalone instance. It is pure.
func BuildInstance(in InstanceInput) InstanceDocument {
	i := in.Instance

	d := InstanceDocument{
		APIVersion:         cmdline.APIVersion,
		Kind:               KindInstance,
		Namespace:          i.Namespace,
		Name:               i.Name,
		Phase:              string(i.Status.Phase),
		Reason:             i.Status.Reason,
		Endpoint:           i.Status.Endpoint,
		State:              "?",
		ServerVersion:      i.Status.Version,
		PluginVersion:      in.Plugin,
		Operator:           in.Operator,
		Problems:           []Problem{},
		Conditions:         conditionsOf(i.Status.Conditions),
		Errors:             append([]Unseen{}, in.Errors...),
		ObservedGeneration: i.Status.ObservedGeneration,
		specUnprocessed:    isSpecUnprocessed(i.Status.ObservedGeneration, i.Generation),
		Paused:             pauseOf(server.Of(i)),
		Events:             append([]cluster.Event{}, in.Events...),
	}
	d.Certificates = certificatesOf(i.Status.Certificates)
	if d.Phase == "" {
		d.Phase = string(v1alpha1.PhasePending)
		d.Reason = "the operator has not processed it yet"
	}

	for _, c := range i.Status.Conditions {
		if c.Type == v1alpha1.ConditionAvailable {
			d.Writable = c.Status == metav1.ConditionTrue
		}
	}

	pod := i.Name + "-0"
	if f, ok := in.Pods[pod]; ok {
		d.Since = humanize.Instant(f.Created)
		d.Node = f.Node
		d.Ready = f.Ready
		d.Waiting = f.Waiting
	} else if in.PodsRead {
		d.State = "missing"
	}

	if r, ok := in.Reports[pod]; ok {
		d.State = r.Server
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
	d.Problems = withDeclaredProblems(d.Problems, server.Of(i), in.Declared, in.Logins, in.Self)
	d.Volumes, d.OldLevels = measuredVolumes(&i.Spec.Storage, in.Reports), oldLevels(in.Reports[pod])
	d.Drain, d.OtherManagers = drainOf(i.Status.Drain), otherManagers(in.Operator, in.Reports)
	d.setBackups(in)
	d.Encryption = EncryptionOf(server.Of(i), d.Doubt != nil || (in.Operator != nil && in.Operator.Ready == 0))
	d.Restore = i.Status.Restore
	d.PasswordRotation = i.Status.PasswordRotation

	d.KeyVersions = keyVersions(i, in.Reports)
	d.KeyVersionZero = podsWithKeyVersionZero(d.KeyVersions, in.Reports)
	switch {
	case in.Operator != nil && in.Operator.Ready == 0:
		d.Phase = PhaseUnattended
		d.Reason = "no operator is running"

		d.Level = LevelWarn
		d.ExitCode = 8
		if r, ok := in.Reports[pod]; ok {
			d.Writable = r.Problem == "" && len(r.Unusable) == 0
		}

		if !d.Writable {
			d.Level = LevelBad
			d.ExitCode = 9
		}
	case v1alpha1.Phase(d.Phase) == v1alpha1.PhaseRunning:
		d.Level = LevelOK
	case v1alpha1.Phase(d.Phase) == v1alpha1.PhaseFailed:
		d.Level = LevelBad
		d.ExitCode = 9
	default:
		d.Level = LevelWarn
		d.ExitCode = 9
		if d.Writable {
			d.ExitCode = 8
		}
	}

	d.applyStandby(in)
	d.warnOfFullVolume(in)
	d.unavailableDatabase = warnOfUnavailableDatabase(server.Of(i), &d.Reason, &d.Level, &d.ExitCode)

	return d
}

func (d *InstanceDocument) addFenceProblems(in InstanceInput) {
	list, err := v1alpha1.ParseFenced(in.Instance.Annotations[v1alpha1.AnnotationFenced])
	if err != nil {
		return // the operator says so in a condition
	}

	for _, f := range list {
		d.Fenced = true

		text := d.Name + " is fenced"
		if f.By != "" {
			text += " by " + f.By
		}

		if f.Reason != "" {
			text += fmt.Sprintf(": %q", f.Reason)
		}

		d.addProblem("ReplicaFenced", text, in.Self.Command("fence off", d.Name, f.Replica))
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

func (d *InstanceDocument) addProblems(in InstanceInput) {
	if in.Operator != nil && in.Operator.Ready == 0 {
		d.addProblem("OperatorSilent",
			fmt.Sprintf("the operator in namespace %s has no ready pod: the instance is not monitored",
				in.Operator.Namespace),
			in.Self.Kubectl("get pods -n %s", in.Operator.Namespace))
	}

	d.Problems = append(d.Problems, problemsInStatus(server.Of(in.Instance), in.Self, in.Taints, false)...)
	if cause := strings.TrimSuffix(strings.TrimPrefix(d.Waiting, pendingPodPrefix), "."); cause != "" && !d.Ready &&
		!slices.ContainsFunc(d.Problems, func(p Problem) bool { return strings.Contains(p.Message, cause) }) {
		text, fix := in.Taints.extendProblem(in.Self, d.Waiting, []string{in.Self.Command("events", d.Name)})
		d.addProblem("ReplicaInTrouble", text, fix...)
	}

	if r, ok := in.Reports[d.Name+"-0"]; ok && r.Problem != "" {
		d.addProblem("ReplicaInTrouble", r.Problem, in.Self.Command("logs", d.Name))
	}
}
