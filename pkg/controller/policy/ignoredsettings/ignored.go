// Package ignoredsettings finds the settings in a spec that have no effect, for now or permanently. Its results become
// the condition SettingsIgnored.
package ignoredsettings

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// OfGroup returns the ignored settings of a group, as one sentence for each cause.
func OfGroup(g *v1alpha1.SQLServerAvailabilityGroup, r Running) []string {
	return slices.Concat(checkPauseAnnotation(g.Annotations), checkClusterTypeNone(g), checkDisabledFailover(g), checkPreferredPrimaries(g), checkFailoverThresholds(g),
		checkService("listener", g.Spec.Listener), checkService("readOnlyListener", g.Spec.ReadOnlyListener),
		checkAdditionalServices(g.Spec.AdditionalServices), checkBackupMode(g.Spec.Backup), checkRunningServers(r))
}

// OfInstance is OfGroup for a standalone instance.
func OfInstance(i *v1alpha1.SQLServerInstance, r Running) []string {
	return slices.Concat(
		checkPauseAnnotation(i.Annotations),
		checkRunningServers(r),
		checkService("service", i.Spec.Service),
		checkAdditionalServices(i.Spec.AdditionalServices),
		checkBackupMode(i.Spec.Backup),
	)
}

// checkPauseAnnotation reports an annotation that looks like a pause and is none.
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

func checkAdditionalServices(services []v1alpha1.AdditionalServiceSpec) []string {
	var ignored []string
	for _, a := range services {
		ignored = append(ignored, checkService("additionalServices "+a.Name, a.Service())...)
	}

	return ignored
}

// checkService reports the fields that a Service of the chosen type does not support.
func checkService(field string, spec v1alpha1.ServiceSpec) []string {
	unused := desired.UnusedServiceFields(spec)
	if len(unused) == 0 {
		return nil
	}

	kind := spec.ServiceType
	if kind == "" {
		kind = corev1.ServiceTypeClusterIP
	}

	if kind == corev1.ServiceTypeLoadBalancer {
		return []string{field + " has no externalTrafficPolicy Local, without which healthCheckNodePort has no effect"}
	}

	return []string{
		fmt.Sprintf("%s has serviceType %s, with which these settings have no effect: %s",
			field, kind, strings.Join(unused, ", ")),
	}
}

// differsFromDefault reports whether a field is set to a value other than its default. Admission fills in defaults,
// so being set is not enough.
func differsFromDefault[T comparable](value, byDefault T) bool {
	var unset T
	return value != unset && value != byDefault
}

// checkClusterTypeNone reports the settings that clusterType NONE ignores, because such a group has no automatic failover and its
// commits are not monitored.
func checkClusterTypeNone(g *v1alpha1.SQLServerAvailabilityGroup) []string {
	if g.Spec.ClusterType != v1alpha1.ClusterTypeNone {
		return nil
	}

	a := g.Spec.AutomaticFailover

	fixed := g.Spec.RequiredSynchronizedSecondariesToCommit != nil
	var fields []string
	for _, f := range []struct {
		name string
		set  bool
	}{
		{name: "automaticFailover.failoverThresholdSeconds", set: differsFromDefault(a.FailoverThresholdSeconds, 30)},
		{name: "automaticFailover.minTimeBetweenFailoversSeconds", set: differsFromDefault(a.MinTimeBetweenFailoversSeconds, 60)},
		{name: "automaticFailover.crashLoopDelaySeconds", set: a.CrashLoopDelaySeconds > 0},
		{name: "automaticFailover.failsafeHoldOffSeconds", set: differsFromDefault(a.FailsafeHoldOffSeconds, 300)},
		{name: "automaticFailover.primaryStabilityWindowSeconds", set: differsFromDefault(a.PrimaryStabilityWindowSeconds, 300)},
		{name: "automaticFailover.healthCheck", set: differsFromDefault(a.HealthCheck, v1alpha1.HealthCheckEnabled)},
		{name: "automaticFailover.healthThreshold", set: differsFromDefault(a.HealthThreshold, "system")},
		{name: "automaticFailover.healthCheckFailures", set: differsFromDefault(a.HealthCheckFailures, 2)},
		{name: "automaticFailover.allowDataLoss", set: a.AllowDataLoss},
		{name: "preStopFailover.timeoutSeconds", set: differsFromDefault(g.Spec.PreStopFailover.TimeoutSeconds, 30)},
		{name: "durability", set: g.Spec.Durability == v1alpha1.DurabilityRequired && !fixed},
		{name: "relaxAfterSeconds", set: differsFromDefault(g.Spec.RelaxAfterSeconds, 15)},
		{name: "preferredPrimary", set: g.Spec.PreferredPrimary != ""},
		{name: "preferredPrimaries", set: len(g.Spec.PreferredPrimaries) > 0},
	} {
		if f.set {
			fields = append(fields, f.name)
		}
	}

	if len(fields) == 0 {
		return nil
	}

	return []string{"with clusterType NONE these settings have no effect: " + strings.Join(fields, ", ")}
}

// checkDisabledFailover reports the settings that have no effect while automatic failover is disabled.
func checkDisabledFailover(g *v1alpha1.SQLServerAvailabilityGroup) []string {
	if g.Spec.ClusterType == v1alpha1.ClusterTypeNone || g.AutomaticFailoverEnabled() {
		return nil
	}

	var out []string
	if preferred, field := g.Spec.Preference(); len(preferred) > 0 {
		out = append(out, field+" has no effect while automaticFailover.enabled is false")
	}

	if g.Spec.AutomaticFailover.CrashLoopDelaySeconds > 0 {
		out = append(out,
			"automaticFailover.crashLoopDelaySeconds has no effect while automaticFailover.enabled is false")
	}

	if g.Spec.AutomaticFailover.AllowDataLoss {
		out = append(out, "automaticFailover.allowDataLoss has no effect while automaticFailover.enabled is false")
	}

	return out
}

// checkPreferredPrimaries reports preferred replicas that are not synchronous. The operator switches over automatically only to a
// replica that has every commit.
func checkPreferredPrimaries(g *v1alpha1.SQLServerAvailabilityGroup) []string {
	preferred, field := g.Spec.Preference()
	if !g.AutomaticFailoverEnabled() {
		return nil
	}

	if len(preferred) > 1 {
		field = "an entry of " + field
	}

	var out []string
	for i, r := range g.Replicas() {
		if name := g.ReplicaName(i); slices.Contains(preferred, name) &&
			differsFromDefault(r.AvailabilityMode, v1alpha1.SynchronousCommit) {
			out = append(out, fmt.Sprintf(
				"%s has no effect: %s is %s, and only a SynchronousCommit replica can take over without data loss",
				field, name, r.AvailabilityMode,
			))
		}
	}

	return out
}

// checkFailoverThresholds reports thresholds that are longer than the write lease. An unresponsive primary is replaced once
// its write lease has expired, whatever they say.
func checkFailoverThresholds(g *v1alpha1.SQLServerAvailabilityGroup) []string {
	if !g.AutomaticFailoverEnabled() {
		return nil
	}

	a := g.Spec.AutomaticFailover
	t := a.Timing.Effective()
	limit := t.A + t.L

	var out []string
	if a.CrashLoopDelaySeconds > 0 {
		if a.MinTimeBetweenFailoversSeconds == 0 {
			out = append(out,
				"automaticFailover.crashLoopDelaySeconds has no effect while minTimeBetweenFailoversSeconds is 0")
		}

		a.MinTimeBetweenFailoversSeconds = 0 // the delay uses all of it
	}

	for _, f := range []struct {
		name             string
		value, byDefault int32
	}{
		{name: "failoverThresholdSeconds", value: a.FailoverThresholdSeconds, byDefault: 30},
		{name: "minTimeBetweenFailoversSeconds", value: a.MinTimeBetweenFailoversSeconds, byDefault: 60},
	} {
		if differsFromDefault(f.value, f.byDefault) && time.Duration(f.value)*time.Second > limit {
			out = append(out, fmt.Sprintf("automaticFailover.%s is %d, but a primary that does not respond is "+
				"replaced after about %s, when its write lease has expired",
				f.name, f.value, humanize.Age(limit)))
		}
	}

	return out
}
