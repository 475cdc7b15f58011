package server

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// A primary names its secondary as a database mirroring partner at each login, if that is the group's only secondary
// and does not accept all connections. The drivers for .NET and Java then end a connection with read-only intent.

// ReadersMeetPartner reports whether the read-only Service can lead to a primary that names a mirroring partner.
func ReadersMeetPartner(group *v1alpha1.SQLServerAvailabilityGroup) bool {
	withData, readable := countReplicas(group)
	acceptAll := readable == withData && !SecondariesNeedIntent(group)
	fallsBack := group.ReadOnlyListenerEnabled() && group.Spec.ReadOnlyListener.FallsBackToPrimary()

	return fallsBack && withData == 2 && !acceptAll
}

// SecondariesNeedIntent reports whether the group has readable secondaries that accept only read-only intent.
func SecondariesNeedIntent(group *v1alpha1.SQLServerAvailabilityGroup) bool {
	return v1alpha1.HasReadableSecondary(group.Replicas()) &&
		group.Spec.SecondaryConnections == v1alpha1.SecondaryConnectionsReadOnlyIntent
}

// ReadersOmitIntent reports whether the connection strings for readers must not declare read-only intent.
func ReadersOmitIntent(group *v1alpha1.SQLServerAvailabilityGroup) bool {
	return ReadersMeetPartner(group) && !SecondariesNeedIntent(group)
}

func countReplicas(group *v1alpha1.SQLServerAvailabilityGroup) (withData, readable int) {
	for _, replica := range group.Replicas() {
		if replica.AvailabilityMode == v1alpha1.ConfigurationOnly {
			continue
		}

		withData++

		if replica.ReadableSecondary {
			readable++
		}
	}

	return withData, readable
}
