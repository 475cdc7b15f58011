package ignoredsettings

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Running describes the servers as they currently run, which may be with earlier settings.
type Running struct {
	Server desired.Server
	// Pods holds the pods by replica. Outdated lists the replicas whose pods will be replaced anyway.
	Pods     map[string]*corev1.Pod
	Outdated []string
	// Issued holds when each replica's certificate was issued, and Services when each Service was created.
	Issued, Services map[string]time.Time
	// Collations and Editions hold what each server has reported, by replica.
	Collations, Editions map[string]string
	// Managers holds the status of each instance manager.
	Managers map[string]ag.ManagerStatus
}

// checkRunningServers reports the settings, common to groups and instances, that the running servers do not have.
func checkRunningServers(r Running) []string {
	out := slices.Concat(
		checkCollation(r), checkTimezone(r.Server.Spec.Timezone), checkEdition(r), checkServerSettings(r),
	)
	var unknown []string
	for _, key := range config.UndocumentedSettings(r.Server.Spec.MSSQLConf) {
		if now := config.Successor(key); now != "" {
			out = append(out,
				fmt.Sprintf("mssqlConf has %s, which Microsoft no longer documents. Its successor is %s", key, now))
		} else {
			unknown = append(unknown, key)
		}
	}

	if len(unknown) > 0 {
		out = append(out, fmt.Sprintf("mssqlConf has settings that Microsoft does not document: %s. "+
			"SQL Server ignores names that it does not know: check the spelling",
			strings.Join(unknown, ", ")))
	}

	if fields, replicas := fieldsAwaitingNewPods(r); len(fields) > 0 {
		out = append(out,
			fmt.Sprintf("%s: a change applies to new pods only, and the pods of %s are older. To replace them: %s",
				strings.Join(fields, ", "), strings.Join(replicas, ", "), replacePodsCommand(r.Server, replicas)))
	}

	if services, replicas := servicesMissingFromCertificates(r); len(services) > 0 {
		out = append(out, fmt.Sprintf("SQL Server reads its certificate when it starts: "+
			"the one of %s does not have the name of Service %s yet. To restart: %s",
			strings.Join(replicas, ", "), strings.Join(services, ", "), replacePodsCommand(r.Server, replicas)))
	}

	return out
}

// replacePodsCommand returns the command that replaces the pods of these replicas. A group cannot be restarted until it is
// initialized, so it needs a different command then.
func replacePodsCommand(s desired.Server, replicas []string) string {
	if s.Group != nil && !s.Group.Status.InitializationComplete {
		return advice.On(s.Namespace, "pod", strings.Join(replicas, " ")).Delete()
	}

	return advice.For(s.Namespace, s.Name).Restart()
}

// servicesMissingFromCertificates returns the Services that are newer than the certificate with which a server started,
// and the affected replicas.
func servicesMissingFromCertificates(r Running) (services, replicas []string) {
	for _, replica := range r.Server.Replicas {
		pod := r.Pods[replica]
		if pod == nil || pod.DeletionTimestamp != nil || slices.Contains(r.Outdated, replica) {
			continue
		}

		started := startOf(pod)
		older := false

		if !r.Issued[replica].After(started) {
			continue
		}

		for _, service := range r.Server.Services()[1:] { // the first is the headless Service, which clients do not use
			if r.Services[service.Name].After(started) {
				older = true

				if !slices.Contains(services, service.Name) {
					services = append(services, service.Name)
				}
			}
		}

		if older {
			replicas = append(replicas, replica)
		}
	}

	return services, replicas
}

// startOf returns when the pod's server last started, judging by the pod's status.
func startOf(pod *corev1.Pod) time.Time {
	started := pod.CreationTimestamp.Time
	for _, c := range pod.Status.ContainerStatuses {
		if c.Name == v1alpha1.ContainerName && c.State.Running != nil && c.State.Running.StartedAt.After(started) {
			started = c.State.Running.StartedAt.Time
		}
	}

	return started
}

// fieldsAwaitingNewPods returns the changed fields that trigger no rollout, and the replicas whose pods do not have them yet.
func fieldsAwaitingNewPods(r Running) (fields, replicas []string) {
	spec := r.Server.Spec
	for _, replica := range r.Server.Replicas {
		pod := r.Pods[replica]
		if pod == nil || pod.DeletionTimestamp != nil || slices.Contains(r.Outdated, replica) {
			continue
		}

		want := r.Server.Pod(replica, desired.PodOptions{})
		older := false
		for _, f := range []struct {
			name  string
			waits bool
		}{
			{name: "podLabels", waits: lacksUserValue(spec.PodLabels, want.Labels, pod.Labels)},
			{name: "podAnnotations", waits: lacksUserValue(spec.PodAnnotations, want.Annotations, pod.Annotations)},
			{
				name: "imagePullPolicy",
				waits: spec.ImagePullPolicy != "" &&
					slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool {
						return c.Name == v1alpha1.ContainerName && c.ImagePullPolicy != spec.ImagePullPolicy
					}),
			},
			{
				name:  "the cloud identity in serviceAccount",
				waits: pod.Annotations[v1alpha1.AnnotationAccountDigest] != r.Server.AccountDigest(),
			},
			{
				name: "imagePullSecrets",
				waits: slices.ContainsFunc(spec.ImagePullSecrets, func(s corev1.LocalObjectReference) bool {
					return !slices.Contains(pod.Spec.ImagePullSecrets, s)
				}),
			},
		} {
			if f.waits && !slices.Contains(fields, f.name) {
				fields = append(fields, f.name)
			}

			older = older || f.waits
		}

		if older {
			replicas = append(replicas, replica)
		}
	}

	return fields, replicas
}

// lacksUserValue reports whether a pod lacks one of the user's values that a new pod would get.
func lacksUserValue(users, want, have map[string]string) bool {
	for key := range users {
		if value, ok := have[key]; !ok || value != want[key] {
			return true
		}
	}

	return false
}
