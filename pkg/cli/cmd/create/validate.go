package create

import (
	"cmp"
	"regexp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/scaling"
)

var namePattern = regexp.MustCompile(`^[a-z]([-a-z0-9]*[a-z0-9])?$`)

// validateFlags reports early, and in one sentence, what the API server would refuse.
func (o *options) validateFlags() error {
	if err := o.validateNameAndOutput(); err != nil {
		return err
	}

	if err := o.validateServerFlags(); err != nil {
		return err
	}

	if o.isInstance {
		return o.settings.validateWindow()
	}

	return o.settings.validateGroupFlags()
}

// maxNameLength leaves room for the suffixes of Services in the 63 characters that Kubernetes allows.
const maxNameLength = 50

// Limits of SQL Server.
const (
	maxReplicas            = 9
	maxSynchronousReplicas = 5
	// maxSynchronousWithWitness is the limit of a group with a configuration-only replica.
	maxSynchronousWithWitness = 2
)

func usageErrorf(hint, format string, args ...any) error {
	return exit.Errorf(exit.Usage, hint, format, args...)
}

// validateNameAndOutput checks the name, --accept-eula, --dry-run and -o.
func (o *options) validateNameAndOutput() error {
	name := o.settings.Name

	switch {
	case !namePattern.MatchString(name):
		return usageErrorf("start with a letter, then use a-z, 0-9 and -", "%q is not a valid name", name)
	case len(name) > maxNameLength:
		return usageErrorf("choose a shorter name",
			"the name %q is too long: it can have at most %d characters, and has %d", name, maxNameLength, len(name))
	case !o.settings.AcceptEULA:
		return usageErrorf("add --accept-eula after you have read them: https://go.microsoft.com/fwlink/?LinkId=746388",
			"SQL Server runs only if you accept Microsoft's license terms")
	case o.dryRun != "" && o.dryRun != "client" && o.dryRun != "server":
		return usageErrorf("use --dry-run=client or --dry-run=server",
			"--dry-run must be client or server, got %q", o.dryRun)
	case o.output != "" && o.output != "yaml":
		return usageErrorf("use -o yaml", "unknown output format %q", o.output)
	case o.output != "" && o.dryRun == "":
		return usageErrorf("add --dry-run=client", "-o yaml needs --dry-run")
	}

	return nil
}

// validateServerFlags checks the flags that groups and instances share. It also parses the edition and the volumes.
func (o *options) validateServerFlags() error {
	settings := &o.settings

	switch corev1.PullPolicy(settings.PullPolicy) {
	case "", corev1.PullAlways, corev1.PullIfNotPresent, corev1.PullNever:
	default:
		return usageErrorf("use Always, IfNotPresent or Never", "unknown image pull policy %q", settings.PullPolicy)
	}

	if err := cmp.Or(validateQuantity("memory", settings.Memory), validateQuantity("cpu", settings.CPU)); err != nil {
		return err
	}

	if err := validateNodeSelector(settings.NodeSelector); err != nil {
		return err
	}

	if err := cmp.Or(o.parseEdition(), o.parseVolumes()); err != nil {
		return err
	}

	if settings.CPULimit != "" {
		limit, err := resource.ParseQuantity(settings.CPULimit)
		if err != nil {
			return usageErrorf("write it as 2 or 1500m", "--cpu-limit %q is not a quantity: %v", settings.CPULimit, err)
		}

		if err := arguments.CheckCPU("--cpu-limit", &limit); err != nil {
			return err
		}

		if limit.Cmp(resource.MustParse(settings.CPU)) < 0 {
			return usageErrorf("", "--cpu-limit %s is less than --cpu %s", settings.CPULimit, settings.CPU)
		}
	}

	if memory := resource.MustParse(settings.Memory); memory.Cmp(resource.MustParse("2000Mi")) < 0 {
		return usageErrorf("use at least --memory 2000Mi",
			"SQL Server does not start with less than 2000 MB of memory, --memory is %s", settings.Memory)
	}

	return arguments.CheckCPU("--cpu", new(resource.MustParse(settings.CPU)))
}

// validateQuantity checks that the value of a flag is a quantity of Kubernetes.
func validateQuantity(flag, value string) error {
	if _, err := resource.ParseQuantity(value); err != nil {
		return usageErrorf("write it as 10Gi or 500m", "--%s %q is not a quantity: %v", flag, value, err)
	}

	return nil
}

// validateGroupFlags checks the flags that only a group has.
func (o groupOptions) validateGroupFlags() error {
	synchronous := o.Replicas - o.Async

	switch {
	case o.Replicas < 1 || o.Replicas > maxReplicas:
		return usageErrorf("choose 1 to 9", "an availability group has 1 to 9 replicas, not %d", o.Replicas)
	case o.Async < 0 || o.Async >= o.Replicas:
		return usageErrorf("keep at least one synchronous replica",
			"--async %d leaves no synchronous replica of %d", o.Async, o.Replicas)
	case synchronous > maxSynchronousReplicas:
		return usageErrorf("make some of them asynchronous with --async",
			"at most five synchronous replicas, not %d", synchronous)
	case o.Witness && synchronous > maxSynchronousWithWitness:
		return usageErrorf("leave out --witness",
			"a witness is allowed with at most two synchronous replicas (Msg 47108)")
	case o.Witness && o.Replicas == 1:
		return usageErrorf("use --replicas 2, or leave out --witness", "%s", scaling.WitnessNeedsSecondary)
	case o.Witness && o.Replicas >= maxReplicas:
		return usageErrorf("", "a witness would be the tenth replica")
	}

	if err := o.validatePreferred(); err != nil {
		return err
	}

	switch o.Profile {
	case "Balanced", "Fast", "Tolerant":
	default:
		return usageErrorf("use Balanced, Fast or Tolerant", "unknown profile %q", o.Profile)
	}

	switch o.Required {
	case "Preferred", "Required":
	default:
		return usageErrorf("use Preferred or Required", "unknown durability %q", o.Required)
	}

	return nil
}
