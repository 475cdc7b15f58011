package kubestore

import (
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// PolicyFromGroup converts the group's spec, and the annotations that fence replicas or pause the group, to the form
// that decisions use. An unreadable list of fenced replicas is an error, because treating it as empty could promote a
// replica that a person has fenced.
func PolicyFromGroup(group *v1alpha1.SQLServerAvailabilityGroup) (ag.Policy, error) {
	fences, err := v1alpha1.ParseFenced(group.Annotations[v1alpha1.AnnotationFenced])
	if err != nil {
		return ag.Policy{}, err
	}

	spec := &group.Spec
	failover := spec.AutomaticFailover
	timing := failover.Timing.Effective()

	policy := ag.Policy{
		GroupName:               group.TSQLName(),
		Namespace:               group.Namespace,
		Name:                    group.Name,
		UID:                     string(group.UID),
		IsClusterTypeExternal:   spec.ClusterType != v1alpha1.ClusterTypeNone,
		AutoFailover:            group.AutomaticFailoverEnabled(),
		FailoverThreshold:       secondsToDuration(failover.FailoverThresholdSeconds),
		FailsafeHoldOff:         secondsToDuration(failover.FailsafeHoldOffSeconds),
		MinTimeBetweenFailovers: secondsToDuration(failover.MinTimeBetweenFailoversSeconds),
		StabilityWindow:         secondsToDuration(failover.PrimaryStabilityWindowSeconds),
		AllowDataLoss:           failover.AllowDataLoss && !group.Status.Hibernation.IsStillDown(),
		ForceAfter:              secondsToDuration(failover.ForceFailoverGracePeriodSeconds),
		MaxSwitchoverDelay:      secondsToDuration(spec.MaxSwitchoverDelaySeconds),
		Timing: ag.Timing{
			RenewInterval:    timing.Renew,
			CallTimeout:      timing.Call,
			ProofValidity:    timing.A,
			StatementTimeout: timing.Q,
			WriteLease:       timing.L,
			ClockMargin:      timing.M,
		},
		DurabilityIsRequired:        spec.Durability == v1alpha1.DurabilityRequired,
		ExplicitRequiredSecondaries: -1, // The spec sets no number of required secondaries, unless one is found below.
		RelaxAfter:                  secondsToDuration(spec.RelaxAfterSeconds),
		AllowReseed:                 spec.AutomaticReseed,
		Paused:                      !server.Of(group).Lifecycle().OperatorMayAct(),
		Hibernating:                 group.Status.Hibernation.HoldsServers(),
		HandsOverOnStop:             spec.PreStopFailover.Enabled == nil || *spec.PreStopFailover.Enabled,
		MaxHandoverDelay:            secondsToDuration(spec.PreStopFailover.TimeoutSeconds),
		Initialized:                 group.Status.InitializationComplete,
		Restoring:                   group.Restoring(),
		RotateBefore:                group.Status.Certificates.Since(),
		PrimaryVersion:              group.Status.Version,
		CrashLoopDelay:              secondsToDuration(failover.CrashLoopDelaySeconds),
		Contained:                   spec.Contained,
		IntentOnly:                  spec.SecondaryConnections == v1alpha1.SecondaryConnectionsReadOnlyIntent,
		Replicas:                    replicaPolicies(group, fences),
		KnownReplicas:               replicasToRemember(group),
		Generation:                  group.Generation,
		JoinUndeclared:              spec.UndeclaredDatabases == v1alpha1.UndeclaredJoin,
		IgnoredDatabases:            spec.IgnoredDatabases,
	}

	// A group on Standard edition has no room for a second database.
	if scope := group.Status.DefaultJoin; spec.UndeclaredDatabases == "" && scope != nil && !group.IsBasic() {
		policy.JoinUndeclared = true
		policy.JoinCreatedAfter = fromOptionalTime(scope.CreatedAfter)
	}

	if group.IsBasic() {
		policy.BasicEdition = string(spec.Edition)
		policy.ExceedsEdition = len(server.ExceededBasicLimits(group)) > 0
	}

	if hibernation := group.Status.Hibernation; hibernation.IsStillDown() {
		policy.WokenAt = fromOptionalTime(hibernation.WokenAt)
	}

	if required := spec.RequiredSynchronizedSecondariesToCommit; required != nil {
		policy.ExplicitRequiredSecondaries = *required
		policy.DurabilityIsRequired = true
	}

	if maxLag := failover.MaxReplicationLagSeconds; maxLag != nil {
		policy.MaxLag = secondsToDuration(*maxLag)
	}

	preferred, _ := spec.Preference()
	for _, replica := range preferred {
		if !policy.IsBeingRemoved(replica) {
			policy.PreferredPrimaries = append(policy.PreferredPrimaries, replica)
		}
	}

	for _, database := range spec.Databases {
		// Leave out the system databases of a contained group.
		if !policy.Containment().IsSystemDatabase(database.Name) {
			policy.Databases = append(policy.Databases, database.Name)
		}
	}

	return policy, nil
}

// replicaPolicies returns the policy of each replica, in the order of their ordinals.
func replicaPolicies(group *v1alpha1.SQLServerAvailabilityGroup, fences []v1alpha1.FencedReplica) []ag.ReplicaPolicy {
	fenceDescriptions := map[string]string{}
	for _, fence := range fences {
		fenceDescriptions[fence.Replica] = describeFence(fence)
	}

	var policies []ag.ReplicaPolicy
	for ordinal, replica := range group.Replicas() {
		name := group.ReplicaName(ordinal)
		whyFenced, isFenced := fenceDescriptions[name]

		policies = append(policies, ag.ReplicaPolicy{
			Name:           name,
			Ordinal:        ordinal,
			Mode:           Mode(replica.AvailabilityMode),
			AutoFailover:   replica.EffectiveFailoverMode() == v1alpha1.FailoverAutomatic,
			Readable:       replica.ReadableSecondary,
			Fenced:         isFenced,
			FencedWhy:      whyFenced,
			URL:            EndpointURL(group, name),
			IsBeingRemoved: group.Leaves(ordinal),
			MayLoseFiles:   group.MayLoseFiles(ordinal),
		})
	}

	return policies
}

// describeFence returns who fenced a replica and why, in the form "by USER: REASON". Either part may be missing.
func describeFence(fence v1alpha1.FencedReplica) string {
	var parts []string
	if fence.By != "" {
		parts = append(parts, "by "+fence.By)
	}

	if fence.Reason != "" {
		parts = append(parts, fence.Reason)
	}

	return strings.Join(parts, ": ")
}

// EndpointURL returns the address of a replica's mirroring endpoint. The host is the pod's name in the group's headless
// Service, which resolves before the pod is ready.
func EndpointURL(group *v1alpha1.SQLServerAvailabilityGroup, replica string) string {
	return fmt.Sprintf("TCP://%s:%d", HostName(group.Namespace, group.Name, replica), group.Spec.EndpointPort)
}

// HostName returns the DNS name of a replica's pod, which is also the name in its TDS certificate.
func HostName(namespace, group, replica string) string {
	return replica + "." + group + "." + namespace + ".svc"
}

// Mode converts an availability mode of the API to that of SQL Server. An unset mode is synchronous, the API's default.
func Mode(mode v1alpha1.AvailabilityMode) ag.Mode {
	switch mode {
	case v1alpha1.AsynchronousCommit:
		return ag.ModeAsynchronous
	case v1alpha1.ConfigurationOnly:
		return ag.ModeConfigurationOnly
	case v1alpha1.SynchronousCommit, "":
	}

	return ag.ModeSynchronous
}

// RequestFromGroup returns the request in the group's annotation, or nil if there is none. It may have
// been handled already.
func RequestFromGroup(group *v1alpha1.SQLServerAvailabilityGroup) (*ag.Request, error) {
	request, err := v1alpha1.ParseRequest(group.Annotations[v1alpha1.AnnotationRequest])
	if request == nil || err != nil {
		return nil, err
	}

	out := &ag.Request{
		ID:               request.ID,
		Kind:             string(request.Kind),
		Target:           request.Target,
		ExpectedPrimary:  request.ExpectedPrimary,
		ExpectedSequence: request.ExpectedSequence,
		ExpectedEpoch:    request.ExpectedEpoch,
		ExpectedRenewal:  request.ExpectedRenewal,
		AllowDataLoss:    request.AllowDataLoss,
		MaxLossSeconds:   request.MaxLossSeconds,
		By:               request.By,
		Reason:           request.Reason,
	}
	if request.At != nil {
		out.At = request.At.Time
	}

	if request.Switchover != nil {
		out.Without = request.Switchover.Without
	}

	return out, nil
}

func secondsToDuration(n int32) time.Duration { return time.Duration(n) * time.Second }
