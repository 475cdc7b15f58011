package grafana

import (
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/units"
)

// Every query aggregates, so that a line continues when another controller leads, or when a pod gets another address.

const controller = "kubectl_mssql_controller_"

// groupMetric returns the PromQL for a metric of the controller, with one series for each selected group. extraLabels
// and extraMatchers are empty or begin with a comma, such as `, phase="Healthy"`.
func groupMetric(metric, extraLabels, extraMatchers string) string {
	return "max by (namespace, group" + extraLabels + ") (" + controller + metric +
		`{namespace=~"$namespace", group=~"$group"` +
		extraMatchers + "})"
}

// selectedPods is 1 for each pod of the selected groups, with the label "group".
const selectedPods = `max by (namespace, pod, group) (` +
	`label_replace(mssql_instance_info{namespace=~"$namespace", name=~"$group"}, "group", "$1", "name", "(.+)"))`

// withGroupLabel wraps PromQL about pods so that its series get the label "group".
func withGroupLabel(series string) string {
	return "(" + series + ") * on (namespace, pod) group_left (group) " + selectedPods
}

// hibernationStates matches the phases of a group that is down on purpose, and its reasons of the condition Available.
const hibernationStates = "Hibernating|Hibernated|Waking"

// replicaMetric returns the PromQL for a metric of every replica of the selected groups. extraMatchers is empty or
// begins with a comma.
func replicaMetric(metric, extraMatchers string) string {
	return "(" + metric + `{namespace=~"$namespace"` + extraMatchers + "} and on (namespace, pod) " + selectedPods + ")"
}

// maxPerGroup returns the PromQL for the highest value among the replicas of each group. Standalone instances are left
// out, because they have no metric group_phase.
func maxPerGroup(series string) string {
	return "max by (namespace, group) (" + withGroupLabel(series) + ") and on (namespace, group) " +
		groupMetric("group_phase", "", "")
}

// podsWithRole returns the PromQL for the replicas whose role matches the regular expression roles.
func podsWithRole(roles string) string {
	return "max by (namespace, pod) (" + replicaMetric("mssql_replica_role", `, role=~"`+roles+`"`) + " == 1)"
}

// primaryMetric returns the PromQL for the value that a metric has on the primary of each selected group.
func primaryMetric(metric string) string {
	return maxPerGroup(replicaMetric(metric, "") + " and on (namespace, pod) " + podsWithRole("primary"))
}

// replicaVolumeUsage returns the PromQL for the used share of each volume of the selected groups, from 0 to 1.
func replicaVolumeUsage() string {
	return "1 - " + replicaMetric("mssql_volume_available_bytes", "") + " / " +
		replicaMetric("mssql_volume_size_bytes", "")
}

// countGroups returns the PromQL that counts the series of the query groups. Without any, the result is 0 if the
// controller reports groups at all, and is otherwise absent, so that missing metrics do not look healthy.
func countGroups(groups string) string {
	return "count(" + groups + ") or 0 * count(" + groupMetric("group_phase", "", "") + ")"
}

// groupsBoard returns the dashboard that gives an overview of all availability groups.
func groupsBoard() board {
	return board{
		name:        "groups",
		title:       "Groups",
		description: "Availability groups: primaries, failover, replication, certificates and volumes.",
		variables: []*dashboard.QueryVariableBuilder{
			allowMultipleValues(labelVariable("namespace", "Namespace", controller+"group_phase", "namespace")),
			allowMultipleValues(labelVariable(
				"group", "Group", controller+`group_phase{namespace=~"$namespace"}`, "group",
			)),
		},
		rows: []row{
			{title: "Overview", panels: append(groupSummaryPanels(), groupTablePanel())},
			failoverRow(),
			replicationRow(),
			limitsRow(),
		},
	}
}

// groupSummaryPanels returns the single numbers at the top of the groups' dashboard.
func groupSummaryPanels() []panel {
	bad := func(color string) *dashboard.ThresholdsConfigBuilder {
		return colorThresholds(colorFrom(0, "green"), colorFrom(1, color))
	}

	return []panel{
		valuePanel("Groups",
			"Availability groups that the operator reports. Unknown while no controller is the leader.",
			noUnit, "count("+groupMetric("group_phase", "", "")+")"),
		valuePanel("Not available", "Groups that take no writes, without standbys and hibernated ones.", noUnit,
			countGroups(groupMetric("group_condition", "",
				`, condition="Available", reason!~"Standby.*|SourceSilent|`+hibernationStates+`"`)+" == 0")).
			Thresholds(bad("red")),
		valuePanel("Not healthy", "Groups that are not healthy, without standbys, hibernations and planned work.",
			noUnit,
			countGroups(groupMetric("group_phase", "",
				`, phase!~"Healthy|Standby|Progressing|SwitchingOver|`+hibernationStates+`"`))).
			Thresholds(bad("orange")),
		valuePanel("Without a safe target", "Running groups in which no replica can take over without data loss.",
			noUnit, countGroups(groupMetric("group_safe_targets", "", "")+" == 0 unless "+
				groupMetric("group_phase", "", `, phase=~"`+hibernationStates+`"`))).
			Thresholds(bad("orange")),
		valuePanel("Longest lag", "How far the slowest connected replica is behind its primary.",
			units.Seconds, "max("+replicaMetric("mssql_database_lag_seconds", "")+")").
			Thresholds(colorThresholds(colorFrom(0, "green"), colorFrom(60, "orange"), colorFrom(300, "red"))),
		valuePanel("Fullest volume", "The fullest volume of any replica.",
			units.PercentUnit, "max("+maxPerGroup(replicaVolumeUsage())+")").Thresholds(volumeUsageThresholds()),
	}
}

// groupTablePanel returns the table with a row for each group. It links to the dashboard of a server, which selects a
// group by the prefix of its pods. A hidden column has that prefix.
func groupTablePanel() panel {
	const toServer = "/d/" + product + "-server?${datasource:queryparam}&${__url_time_range}" +
		"&var-namespace=${__data.fields.namespace}&var-group=${__data.fields.prefix}&var-pod=${__value.raw}"

	return tablePanel("Groups",
		"Each group now. The name of the primary opens its server. The operator checks a healthy group once a minute.",
		column{expr: groupMetric("group_phase", ", phase", "")},
		column{
			expr: `max by (namespace, group, primary, prefix) (label_replace(label_replace(` +
				groupMetric("group_primary", ", replica", "") +
				`, "primary", "$1", "replica", "(.+)"), "prefix", "$1", "replica", "(.+)-[0-9]+"))`,
		},
		column{title: "ready replicas", unit: noUnit, expr: groupMetric("group_ready_replicas", "", "")},
		column{title: "safe targets", unit: noUnit, expr: groupMetric("group_safe_targets", "", "")},
		column{
			title: "required secondaries",
			unit:  noUnit,
			expr:  primaryMetric("mssql_required_synchronized_secondaries"),
		},
		column{title: "lag", unit: units.Seconds, expr: maxPerGroup(replicaMetric("mssql_database_lag_seconds", ""))},
		column{title: "fullest volume", unit: units.PercentUnit, expr: maxPerGroup(replicaVolumeUsage())},
	).Span(24).SortBy(sortBy("safe targets", ascending)).
		OverrideByName("phase", coloredTextCells(phaseLabels()...)).
		OverrideByName("prefix", []dashboard.DynamicConfigValue{{Id: "custom.hidden", Value: true}}).
		OverrideByName("primary", []dashboard.DynamicConfigValue{{
			Id:    "links",
			Value: []link{{Title: "Open the server", URL: toServer}},
		}})
}

// phaseLabels returns the color of each phase of a group. Blue stands for work that goes as planned.
func phaseLabels() []valueLabel {
	var labels []valueLabel
	add := func(color string, phases ...string) {
		for _, phase := range phases {
			labels = append(labels, valueLabel{value: phase, text: phase, color: color})
		}
	}

	add("green", "Healthy", "Standby")
	add("blue", "Progressing", "SwitchingOver", "Starting", "Bootstrapping", "Restoring")
	add("blue", "Hibernating", "Hibernated", "Waking")
	add("orange", "Degraded", "Paused", "Pending", "Closed")
	add("red", "FailingOver", "Blocked", "Failed")

	return labels
}

// failoverRow returns the panels about changes of the primary.
func failoverRow() row {
	const group = "{{namespace}}/{{group}}"

	return row{
		title: "Failover",
		panels: []panel{
			timelinePanel("Roles", "The role that each server reports. A gap is a pod that did not respond.",
				line{
					expr: podsWithRole("primary") + " or 2 * " + podsWithRole("secondary") + " or 3 * " +
						podsWithRole("resolving"),
					legend: "{{namespace}}/{{pod}}",
				},
				valueMappings(
					valueLabel{value: "1", text: "primary", color: "green"},
					valueLabel{value: "2", text: "secondary", color: "blue"},
					valueLabel{value: "3", text: "resolving", color: "red"},
				)),
			countPanel("Safe targets",
				"Replicas that can be promoted without data loss. At 0, writes stop if the primary fails.",
				line{expr: groupMetric("group_safe_targets", "", ""), legend: group}).Span(6),
			countPanel("Required secondaries",
				"Secondaries that each commit waits for, and those that are synchronized. "+
					"Commits are blocked while fewer are synchronized than required.",
				line{expr: primaryMetric("mssql_required_synchronized_secondaries"), legend: group + " required"}, line{
					expr:   primaryMetric("mssql_synchronized_secondaries"),
					legend: group + " synchronized",
				}).Span(6),
			tablePanel("Last failovers",
				"The newest role change of each kind and result. kubectl mssql history has the causes and the steps.",
				column{
					title: "ended",
					unit:  units.DatetimeISO,
					expr:  "1000 * " + groupMetric("role_change_timestamp_seconds", ", kind, result", ""),
				}).SortBy(sortBy("ended", descending)),
		},
	}
}

// replicationRow returns the panels that show how far the secondaries are behind.
func replicationRow() row {
	const replica = "{{namespace}}/{{target}}"
	queue := func(metric string) line {
		return line{
			expr: "sum by (namespace, target) (max by (namespace, target, database) (" + replicaMetric(metric, "") +
				"))",
			legend: replica,
		}
	}

	return row{
		title: "Replication",
		panels: []panel{
			graphPanel("Lag",
				"How far the slowest database of each replica is behind the primary. "+
					"A replica that is disconnected or suspended has no value.", units.Seconds,
				line{
					expr:   "max by (namespace, target) (" + replicaMetric("mssql_database_lag_seconds", "") + ")",
					legend: replica,
				}),
			graphPanel("Send queue",
				"Transaction log that the replica has not received. A forced failover to it loses this.",
				units.BytesIEC, queue("mssql_database_send_queue_bytes")),
			graphPanel("Redo queue",
				"Transaction log that the replica has received and not applied. A failover to it waits for this.",
				units.BytesIEC, queue("mssql_database_redo_queue_bytes")),
		},
	}
}

// limitsRow returns the panels that show when certificates expire and how full volumes are.
func limitsRow() row {
	return row{
		title: "Certificates and volumes",
		panels: []panel{
			tablePanel("Certificates", "Time until the first certificate of each kind expires.", column{
				title: "expires in",
				unit:  units.DurationSeconds,
				expr: `min by (namespace, server, kind) (` + controller +
					`certificate_expiry_timestamp_seconds{namespace=~"$namespace", server=~"$group"}) - time()`,
			}).
				SortBy(sortBy("expires in", ascending)),
			graphPanel("Volumes", "The part in use of the fullest volume of each kind.", units.PercentUnit,
				line{
					expr:   "max by (namespace, group, volume) (" + withGroupLabel(replicaVolumeUsage()) + ")",
					legend: "{{namespace}}/{{group}} {{volume}}",
				}).
				Span(12).
				Max(1),
		},
	}
}
