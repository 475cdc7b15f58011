package manifests

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// hibernatedServers has a series with the labels namespace and name for each group and instance that is
// down on purpose.
const hibernatedServers = `max by (namespace, name) (kubectl_mssql_controller_hibernated) == 1`

// hibernationReasons are the reasons of the condition Available for such a server.
const hibernationReasons = v1alpha1.ReasonHibernating + "|" + v1alpha1.ReasonHibernated + "|" + v1alpha1.ReasonWaking

// hibernatedAs returns hibernatedServers with the server's name also in the given label.
func hibernatedAs(label string) string {
	return `label_replace(` + hibernatedServers + `, "` + label + `", "$1", "name", "(.+)")`
}

// unlessHibernated leaves out the series of hibernated servers. They must have the server's name in the label "name".
func unlessHibernated(series string) string {
	return "(" + series + ") unless on (namespace, name) " + hibernatedServers
}

// unlessGroupHibernated is unlessHibernated for series that have the name in the label "group".
func unlessGroupHibernated(series string) string {
	return "(" + series + ") unless on (namespace, group) " + hibernatedAs("group")
}

// unlessPodHibernated is unlessHibernated for the series of pods, which exist while the servers stop and start.
// managers selects the scrape job of those pods.
func unlessPodHibernated(series, managers string) string {
	return "(" + series + ") unless on (namespace, pod) (" + withNameLabel("up"+managers) +
		" and on (namespace, name) " + hibernatedServers + ")"
}

// hibernationStuck returns the PromQL for a hibernation that does not complete. One that waits for other work counts
// only after 45 minutes, because a rollout or a restore can take long.
func hibernationStuck() string {
	withReason := func(reason, modifier string) string {
		selector := `_condition{condition="` + v1alpha1.ConditionHibernated + `",reason="` + reason + `"}` + modifier

		return "max without (container, endpoint, instance, job, pod) (kubectl_mssql_controller_group" + selector +
			" or kubectl_mssql_controller_instance" + selector + ") == 0"
	}

	return withReason(v1alpha1.ReasonHibernating, "") +
		" or " + withReason(v1alpha1.ReasonHibernationWaits, "") +
		" and " + withReason(v1alpha1.ReasonHibernationWaits, " offset 45m")
}

// endpointExpiryWhileHibernated returns the PromQL for the dates of the endpoint certificates of hibernated groups,
// whose pods export nothing. Such a group must be woken in time, or its replicas cannot connect to each other.
func endpointExpiryWhileHibernated() string {
	const expiries = `kubectl_mssql_controller_certificate_expiry_timestamp_seconds{kind="Endpoint"}`

	return `max by (namespace, pod) (label_replace(` + expiries + ` and on (namespace, server) ` +
		hibernatedAs("server") + `, "pod", "$1", "name", "(.+)"))`
}

// renewedAtWaking returns the PromQL for the certificates of hibernated servers that are not in use, and that the
// operator renews or loads before the servers start.
func renewedAtWaking() string {
	return `(kubectl_mssql_controller_certificate_expiry_timestamp_seconds{kind=~"TDS|Manager"}` +
		` and on (namespace, server) ` + hibernatedAs("server") + `)`
}
