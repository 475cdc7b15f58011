// Package ignoredsettings finds the settings in a spec that have no effect, for now or permanently. Its results become
// the condition SettingsIgnored. Start at OfGroup and OfInstance. Each function whose name begins with "check" returns
// one sentence for each cause that it finds.
package ignoredsettings

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// OfGroup returns the ignored settings of a group, as one explanation for each cause.
func OfGroup(group *v1alpha1.SQLServerAvailabilityGroup, running Running) []advice.Explanation {
	return slices.Concat(
		withoutSteps(checkPauseAnnotation(group.Annotations)),
		withoutSteps(checkHibernationAnnotation(group.Annotations)),
		withoutSteps(checkClusterTypeNone(group)),
		withoutSteps(checkDisabledFailover(group)),
		withoutSteps(checkPreferredPrimaries(group)),
		withoutSteps(checkFailoverThresholds(group)),
		withoutSteps(checkService("listener", group.Spec.Listener)),
		withoutSteps(checkService("readOnlyListener", group.Spec.ReadOnlyListener)),
		withoutSteps(checkAdditionalServices(group.Spec.AdditionalServices)),
		withoutSteps(checkBackupMode(group.Spec.Backup)),
		checkRunningServers(running),
		withoutSteps(checkDeletionProtection(running)),
	)
}

// OfInstance returns the ignored settings of a standalone instance, as one explanation for each cause.
func OfInstance(instance *v1alpha1.SQLServerInstance, running Running) []advice.Explanation {
	return slices.Concat(
		withoutSteps(checkPauseAnnotation(instance.Annotations)),
		withoutSteps(checkHibernationAnnotation(instance.Annotations)),
		checkRunningServers(running),
		withoutSteps(checkDeletionProtection(running)),
		withoutSteps(checkService("service", instance.Spec.Service)),
		withoutSteps(checkAdditionalServices(instance.Spec.AdditionalServices)),
		withoutSteps(checkBackupMode(instance.Spec.Backup)),
	)
}

func withoutSteps(sentences []string) []advice.Explanation {
	var explanations []advice.Explanation
	for _, sentence := range sentences {
		explanations = append(explanations, explain(sentence))
	}

	return explanations
}

func explain(sentence string, steps ...advice.Step) advice.Explanation {
	return advice.Explanation{Sentence: sentence, Steps: steps}
}

// checkPauseAnnotation returns a warning if the pause annotation has a value other than "true" or "false". A value such
// as "yes" looks like a pause, but pauses nothing.
func checkPauseAnnotation(annotations map[string]string) []string {
	value := annotations[v1alpha1.AnnotationPaused]
	if value == "" || value == "true" || value == "false" {
		return nil
	}

	return []string{
		fmt.Sprintf(`the annotation %s is %.20q, so the operator is not paused: only "true" pauses it`,
			v1alpha1.AnnotationPaused, value),
	}
}

// checkDeletionProtection returns a sentence if the API server is not known to enforce spec.deletionProtection.
func checkDeletionProtection(running Running) []string {
	if running.ProtectionWarning == "" {
		return nil
	}

	return []string{running.ProtectionWarning}
}

// checkHibernationAnnotation returns a warning if the hibernation's annotation has a value other than
// "true" or "false".
func checkHibernationAnnotation(annotations map[string]string) []string {
	value := annotations[v1alpha1.AnnotationHibernated]
	if value == "" || value == "true" || value == "false" {
		return nil
	}

	return []string{
		fmt.Sprintf(`the annotation %s is %.20q, so the servers run: only "true" hibernates them`,
			v1alpha1.AnnotationHibernated, value),
	}
}

// checkAdditionalServices returns a sentence for each additional Service with settings that its type does not support.
func checkAdditionalServices(services []v1alpha1.AdditionalServiceSpec) []string {
	var ignored []string
	for _, service := range services {
		ignored = append(ignored, checkService("additionalServices "+service.Name, service.Service())...)
	}

	return ignored
}

// checkService returns a sentence if a Service has settings that its type does not support. specField is the name of
// the Service's field in the spec, such as "listener".
func checkService(specField string, spec v1alpha1.ServiceSpec) []string {
	unused := desired.UnusedServiceFields(spec)
	if len(unused) == 0 {
		return nil
	}

	serviceType := spec.ServiceType
	if serviceType == "" {
		serviceType = corev1.ServiceTypeClusterIP
	}

	// The only setting that a LoadBalancer can leave unused is healthCheckNodePort.
	if serviceType == corev1.ServiceTypeLoadBalancer {
		return []string{
			specField + " has no externalTrafficPolicy Local, without which healthCheckNodePort has no effect",
		}
	}

	return []string{
		fmt.Sprintf("%s has serviceType %s, with which these settings have no effect: %s",
			specField, serviceType, strings.Join(unused, ", ")),
	}
}

// differsFromDefault reports whether a field is set to a value other than its default. Admission fills in defaults,
// so being set is not enough.
func differsFromDefault[T comparable](value, byDefault T) bool {
	var unset T
	return value != unset && value != byDefault
}

// checkClusterTypeNone reports the settings that clusterType NONE ignores, because such a group has no automatic
// failover and its commits are not monitored.
func checkClusterTypeNone(group *v1alpha1.SQLServerAvailabilityGroup) []string {
	if group.Spec.ClusterType != v1alpha1.ClusterTypeNone {
		return nil
	}

	failover := group.Spec.AutomaticFailover

	hasFixedRequiredSecondaries := group.Spec.RequiredSynchronizedSecondariesToCommit != nil
	var fields []string
	for _, field := range []struct {
		name string
		set  bool
	}{
		{
			name: "automaticFailover.failoverThresholdSeconds",
			set:  differsFromDefault(failover.FailoverThresholdSeconds, 30),
		},
		{
			name: "automaticFailover.minTimeBetweenFailoversSeconds",
			set:  differsFromDefault(failover.MinTimeBetweenFailoversSeconds, 60),
		},
		{name: "automaticFailover.crashLoopDelaySeconds", set: failover.CrashLoopDelaySeconds > 0},
		{
			name: "automaticFailover.failsafeHoldOffSeconds",
			set:  differsFromDefault(failover.FailsafeHoldOffSeconds, 300),
		},
		{
			name: "automaticFailover.primaryStabilityWindowSeconds",
			set:  differsFromDefault(failover.PrimaryStabilityWindowSeconds, 300),
		},
		{name: "automaticFailover.healthCheckFailures", set: differsFromDefault(failover.HealthCheckFailures, 2)},
		{name: "automaticFailover.allowDataLoss", set: failover.AllowDataLoss},
		{
			name: "preStopFailover.timeoutSeconds",
			set:  differsFromDefault(group.Spec.PreStopFailover.TimeoutSeconds, 30),
		},
		{name: "durability", set: group.Spec.Durability == v1alpha1.DurabilityRequired && !hasFixedRequiredSecondaries},
		{name: "relaxAfterSeconds", set: differsFromDefault(group.Spec.RelaxAfterSeconds, 15)},
		{name: "preferredPrimary", set: group.Spec.PreferredPrimary != ""},
		{name: "preferredPrimaries", set: len(group.Spec.PreferredPrimaries) > 0},
	} {
		if field.set {
			fields = append(fields, field.name)
		}
	}

	if len(fields) == 0 {
		return nil
	}

	return []string{"with clusterType NONE these settings have no effect: " + strings.Join(fields, ", ")}
}

// checkDisabledFailover reports the settings that have no effect while automatic failover is disabled.
func checkDisabledFailover(group *v1alpha1.SQLServerAvailabilityGroup) []string {
	if group.Spec.ClusterType == v1alpha1.ClusterTypeNone || group.AutomaticFailoverEnabled() {
		return nil
	}

	var ignored []string
	if preferred, field := group.Spec.Preference(); len(preferred) > 0 {
		ignored = append(ignored, field+" has no effect while automaticFailover.enabled is false")
	}

	if group.Spec.AutomaticFailover.CrashLoopDelaySeconds > 0 {
		ignored = append(ignored,
			"automaticFailover.crashLoopDelaySeconds has no effect while automaticFailover.enabled is false")
	}

	if group.Spec.AutomaticFailover.AllowDataLoss {
		ignored = append(ignored,
			"automaticFailover.allowDataLoss has no effect while automaticFailover.enabled is false")
	}

	return ignored
}

// checkPreferredPrimaries reports preferred replicas that are not synchronous. The operator switches over automatically
// only to a replica that has every commit.
func checkPreferredPrimaries(group *v1alpha1.SQLServerAvailabilityGroup) []string {
	preferred, field := group.Spec.Preference()
	if !group.AutomaticFailoverEnabled() {
		return nil
	}

	if len(preferred) > 1 {
		field = "an entry of " + field
	}

	var ignored []string
	for i, replica := range group.Replicas() {
		name := group.ReplicaName(i)
		if slices.Contains(preferred, name) &&
			differsFromDefault(replica.AvailabilityMode, v1alpha1.SynchronousCommit) {
			ignored = append(ignored, fmt.Sprintf(
				"%s has no effect: %s is %s, and only a SynchronousCommit replica can take over without data loss",
				field, name, replica.AvailabilityMode,
			))
		}
	}

	return ignored
}

// checkFailoverThresholds returns a sentence for each failover delay in the spec that cannot take full effect. A
// primary that does not respond is replaced once its write lease has expired, so a longer delay does not hold that
// back.
func checkFailoverThresholds(group *v1alpha1.SQLServerAvailabilityGroup) []string {
	if !group.AutomaticFailoverEnabled() {
		return nil
	}

	failover := group.Spec.AutomaticFailover
	timing := failover.Timing.Effective()
	leaseExpiry := timing.A + timing.L // the validity of a proof of authority, plus the write lease

	var ignored []string
	if failover.CrashLoopDelaySeconds > 0 {
		if failover.MinTimeBetweenFailoversSeconds == 0 {
			ignored = append(ignored,
				"automaticFailover.crashLoopDelaySeconds has no effect while minTimeBetweenFailoversSeconds is 0")
		}

		// The crash loop delay uses the whole minimum time. Clear it in this copy, so that it is not reported below.
		failover.MinTimeBetweenFailoversSeconds = 0
	}

	for _, field := range []struct {
		name             string
		value, byDefault int32
	}{
		{name: "failoverThresholdSeconds", value: failover.FailoverThresholdSeconds, byDefault: 30},
		{name: "minTimeBetweenFailoversSeconds", value: failover.MinTimeBetweenFailoversSeconds, byDefault: 60},
	} {
		if differsFromDefault(field.value, field.byDefault) && time.Duration(field.value)*time.Second > leaseExpiry {
			ignored = append(ignored, fmt.Sprintf("automaticFailover.%s is %d, but a primary that does not respond is "+
				"replaced after about %s, when its write lease has expired",
				field.name, field.value, humanize.Age(leaseExpiry)))
		}
	}

	return ignored
}
