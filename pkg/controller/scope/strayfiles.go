package scope

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// describeStrayFiles describes the files of databases that a replica loses with its pod, or returns "". An older instance
// manager lists none, and passes on every setting, so there the spec decides.
func (s *Scope) describeStrayFiles(replica string, m ag.ManagerStatus) string {
	const shown = 5
	if files := m.StrayFiles; len(files) > 0 {
		text := strings.Join(files[:min(len(files), shown)], ", ")
		if len(files) > shown {
			text += " and others"
		}

		return fmt.Sprintf("these files of databases are on no persistent volume, and are lost with the pod: %s. "+
			"Back the databases up, and move the files to /var/opt/mssql/data", text)
	}

	pod := s.Pods[replica]
	if pod == nil || m.Reach != ag.ReachOK || m.Level >= ag.LevelDayTwo {
		return ""
	}

	settings, _ := config.UsableSettings(s.Server.Spec.MSSQLConf)
	for _, l := range config.Locations() {
		if path := settings[l.Setting]; mountsOf(pod).Loses(path) {
			return fmt.Sprintf("%s in mssqlConf is %s, which is on no persistent volume. "+
				"Move the files that are there before you remove the setting, because they are lost with the pod. "+
				"The view sys.master_files lists those of databases",
				l.Setting, path)
		}
	}

	return ""
}

// mountsOf returns the mounts of the container of SQL Server.
func mountsOf(pod *corev1.Pod) config.Mounts {
	mounts := config.Mounts{}
	for _, c := range pod.Spec.Containers {
		if c.Name != v1alpha1.ContainerName {
			continue
		}

		for _, m := range c.VolumeMounts {
			mounts[m.MountPath] = !slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
				return v.Name == m.Name && v.EmptyDir != nil
			})
		}
	}

	return mounts
}

// SparingFiles returns the replicas whose pods can be replaced without the loss of files, and those whose files a
// person has given up. manager returns the status of a replica's instance manager. If that leaves none, it sets Waits.
func (s *Scope) SparingFiles(replicas []string, manager func(replica string) ag.ManagerStatus) []string {
	left := slices.DeleteFunc(slices.Clone(replicas), func(name string) bool {
		return !s.MayLoseFiles(name) && s.describeStrayFiles(name, manager(name)) != ""
	})
	if len(left) == 0 && len(replicas) > 0 {
		s.Waits = fmt.Sprintf("files outside the volumes are lost with the pod of %s; see the condition Configured. "+
			"To restart anyway: %s",
			strings.Join(replicas, ", "),
			advice.For(s.Server.Namespace, s.Server.Name).RestartReplica(replicas[len(replicas)-1]))
	}

	return left
}
