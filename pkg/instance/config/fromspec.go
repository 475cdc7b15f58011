package config

import (
	"maps"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ForGroup returns the configuration for the replicas of a group. memoryLimitMB is derived from the pod's memory limit.
func ForGroup(group *v1alpha1.SQLServerAvailabilityGroup, memoryLimitMB int64) Config {
	cfg := configForServer(&group.Spec.ServerSpec, memoryLimitMB)
	cfg.Kind = KindAvailabilityGroup
	cfg.Namespace = group.Namespace
	cfg.Name = group.Name
	cfg.UID = string(group.UID)
	cfg.Group = group.TSQLName()

	cfg.Contained = group.Spec.Contained
	cfg.IsClusterTypeExternal = group.Spec.ClusterType != v1alpha1.ClusterTypeNone
	if cfg.IsClusterTypeExternal {
		cfg.Lease = v1alpha1.LeaseName(group.Name)
	}

	cfg.EndpointPort = group.Spec.EndpointPort
	for i, replica := range group.Replicas() {
		cfg.Replicas = append(cfg.Replicas, Replica{
			Name: group.ReplicaName(i),
			Mode: convertAvailabilityMode(replica.AvailabilityMode),
		})
	}

	failover := group.Spec.AutomaticFailover
	cfg.Timing = NewTiming(failover.Timing.Effective())
	cfg.Health = Health{
		Threshold: failover.HealthThreshold,
		Interval:  secondsToDuration(failover.HealthCheckIntervalSeconds),
		Timeout:   secondsToDuration(failover.HealthCheckTimeoutSeconds),
		Failures:  failover.HealthCheckFailures,
	}
	cfg.HealthCheckOff = failover.HealthCheck == v1alpha1.HealthCheckDisabled
	preStop := group.Spec.PreStopFailover

	cfg.PreStop = PreStop{
		Enabled: preStop.Enabled == nil || *preStop.Enabled,
		Timeout: secondsToDuration(preStop.TimeoutSeconds),
	}
	cfg.Commit = Commit{
		Required:                    group.Spec.Durability == v1alpha1.DurabilityRequired,
		ExplicitRequiredSecondaries: -1, // The user has not set the number of required secondaries.
		RelaxAfter:                  secondsToDuration(group.Spec.RelaxAfterSeconds),
	}
	if required := group.Spec.RequiredSynchronizedSecondariesToCommit; required != nil {
		cfg.Commit.ExplicitRequiredSecondaries = *required
		cfg.Commit.Required = true
	}

	cfg.IgnoredDatabases = group.Spec.IgnoredDatabases
	cfg.Encryption = EncryptionOf(server.Of(group))

	if objects := group.Spec.ServerObjects; objects != nil {
		cfg.ServerObjects = ServerObjects{Logins: string(objects.Logins), Jobs: string(objects.Jobs)}
	}

	cfg.applyDefaults()

	return cfg
}

// ForInstance returns the configuration for a standalone instance.
func ForInstance(instance *v1alpha1.SQLServerInstance, memoryLimitMB int64) Config {
	cfg := configForServer(&instance.Spec.ServerSpec, memoryLimitMB)
	cfg.Kind = KindInstance
	cfg.Namespace = instance.Namespace
	cfg.Name = instance.Name
	cfg.UID = string(instance.UID)
	cfg.Commit.ExplicitRequiredSecondaries = -1 // The number of required secondaries is not set.
	cfg.RestoreTest = instance.IsRestoreTest()
	cfg.HealthCheckOff = instance.Spec.HealthCheck == v1alpha1.HealthCheckDisabled
	cfg.MovesOnNodeLoss = instance.Spec.NodeLoss.Moves()
	cfg.Encryption = EncryptionOf(server.Of(instance))
	cfg.applyDefaults()

	return cfg
}

// configForServer returns the part of the configuration that groups and instances have in common.
func configForServer(spec *v1alpha1.ServerSpec, memoryLimitMB int64) Config {
	settings, _ := UsableSettings(spec.MSSQLConf)

	var volumes []v1alpha1.VolumeKind
	var limits map[v1alpha1.VolumeKind]int64
	for _, volume := range spec.Storage.AllVolumes() {
		if volume.Kind != v1alpha1.VolumeData {
			volumes = append(volumes, volume.Kind)
		}

		if volume.MaxSize != nil {
			if limits == nil {
				limits = map[v1alpha1.VolumeKind]int64{}
			}

			limits[volume.Kind] = volume.MaxSize.Value()
		}
	}

	options := map[string]int32{}
	maps.Copy(options, spec.ServerSettings)

	return Config{
		ServerSettings: options,

		Volumes:       volumes,
		MaxSizes:      limits,
		Port:          spec.Port,
		Edition:       string(spec.Edition),
		AcceptEULA:    spec.AcceptEula == "Y",
		MemoryLimitMB: memoryLimitMB,
		MSSQLConf:     settings,
		StopTimeout:   metav1.Duration{Duration: time.Duration(spec.TerminationGracePeriodSeconds) * time.Second},
	}
}

func secondsToDuration(n int32) metav1.Duration {
	return metav1.Duration{Duration: time.Duration(n) * time.Second}
}

// convertAvailabilityMode converts an availability mode of the spec to the type of package ag. An empty mode means
// synchronous.
func convertAvailabilityMode(m v1alpha1.AvailabilityMode) ag.Mode {
	switch m {
	case v1alpha1.AsynchronousCommit:
		return ag.ModeAsynchronous
	case v1alpha1.ConfigurationOnly:
		return ag.ModeConfigurationOnly
	case v1alpha1.SynchronousCommit, "":
		return ag.ModeSynchronous
	}

	return ag.ModeUnknown
}
