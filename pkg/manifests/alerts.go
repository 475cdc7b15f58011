package manifests

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// runbooks is where each alert has a page of its name.
const runbooks = "https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/"

// alert is one alerting rule of Prometheus.
type alert struct {
	name, expr string
	// pendingFor is how long expr must be true before the alert fires.
	pendingFor string
	severity   string
	// summary says what is wrong, and command is what the person on call runs next.
	summary, command string
}

// groupMetric returns the PromQL for one of the controller's metrics about groups, without the labels of the
// controller's pod. An alert is about the group, and must not begin again because another controller became the leader.
func groupMetric(metric string) string {
	return "max without (container, endpoint, instance, job, pod) (kubectl_mssql_controller_group_" + metric + ")"
}

// inPhase returns PromQL that is 1 for each group whose phase matches the regular expression phases. It drops the
// labels of the controller's pod, so that the result can be joined with other metrics of the group.
func inPhase(phases string) string {
	return `max without (container, endpoint, instance, job, phase, pod)` +
		` (kubectl_mssql_controller_group_phase{phase=~"` + phases + `"}) == 1`
}

// actionNeeded returns the PromQL for the conditions that a group or an instance can have for days without being
// degraded. Each ends only when a person acts. Those that need a running server rest during a hibernation.
func actionNeeded() string {
	const group = "kubectl_mssql_controller_group_condition"
	const instance = "kubectl_mssql_controller_instance_condition"

	const atAnyTime = group + `{condition="Configured"} == 0` +
		` or ` + group + `{condition=~"BootstrapFailed|CutoverUnfinished|DefinitionOutdated|RecoveryBlocked"} == 1` +
		` or ` + group + restoreNeedsAction + ` == 0` +
		` or ` + instance + `{condition="CutoverUnfinished"} == 1`

	const ofRunningGroup = group +
		`{condition=~"DatabasesJoined|LogsBackedUp|ServerObjectsInSync",reason!="Joining"} == 0` +
		` or ` + group + `{condition="StoragePressure"} == 1` +
		` or ` + group + backupsNeedAction + ` == 0`

	const ofRunningInstance = instance + `{condition="LogsBackedUp"} == 0` +
		` or ` + instance + `{condition="StoragePressure"} == 1` +
		` or ` + instance + backupsNeedAction + ` == 0`

	return "max without (container, endpoint, instance, job, pod) (" + atAnyTime +
		" or " + unlessGroupHibernated(ofRunningGroup) + " or " + unlessHibernated(ofRunningInstance) +
		") or " + hibernationStuck()
}

// restoreNeedsAction selects the reasons for which a new group stays closed. An instance has MSSQLInstanceDown.
const restoreNeedsAction = `{condition="Restored",reason=~"` + v1alpha1.ReasonArchiveExists + "|" +
	v1alpha1.ReasonArchiveInUse + "|" + v1alpha1.ReasonSeveralArchives + "|" + v1alpha1.ReasonServerRestoreBlocked + "|" +
	v1alpha1.ReasonNewerArchive + "|" + v1alpha1.ReasonRestoreIncomplete + `"}`

// backupsNeedAction selects the reasons of the condition BackupsHealthy that have no alert of their own.
const backupsNeedAction = `{condition="BackupsHealthy",reason=~"` +
	v1alpha1.ReasonBackupsMissing + "|" + v1alpha1.ReasonBackupConflict + "|" + v1alpha1.ReasonManagerTooOld + `"}`

// notRestorable has two sources. Only the instance manager that backs up a database exports its series, also while the
// controller is down. The controller covers series that are missing: an instance manager that is down or too old, or a
// database without a backup.
// The right side of each join is aggregated, because a pod that is scraped at two addresses would fail the whole rule.
var notRestorable = `max without (container, endpoint, instance, job, pod, kind)` +
	` (kubectl_mssql_controller_backups_failing) == 1` +
	` unless on (namespace, name)` +
	` (label_replace(mssql_instance_phase{phase="fenced"} == 1, "name", "$1", "pod", "(.+)-0")` +
	` and on (namespace, name) kubectl_mssql_controller_backups_failing{kind="SQLServerInstance"})` +
	` or max by (namespace, name) (` + withNameLabel(`time() - mssql_backup_restorable_timestamp_seconds`+
	` > on (namespace, pod) group_left () max by (namespace, pod) (mssql_backup_tolerance_seconds)`) + `)`

// restoreUnproven compares the last success with the period. A server that never had one has no such series: it counts
// once its condition says so, or once a test has had another result.
const restoreUnproven = `max without ` +
	`(container, endpoint, instance, job, pod, kind, result, condition, reason, group) (` +
	`time() - mssql_restore_test_timestamp_seconds{result="Succeeded"}` +
	` > on (namespace, name) group_left () 2 * max by (namespace, name) (mssql_restore_test_period_seconds)` +
	` or (mssql_restore_test_timestamp_seconds` +
	` unless on (namespace, name) mssql_restore_test_timestamp_seconds{result="Succeeded"})` +
	` or label_replace(kubectl_mssql_controller_group_condition` + restoreUnprovenSelector +
	`, "name", "$1", "group", "(.+)")` +
	` or kubectl_mssql_controller_instance_condition` + restoreUnprovenSelector + `)`

const restoreUnprovenSelector = `{condition="BackupsHealthy",reason=~"` + v1alpha1.ReasonRestoreUnproven + `"}`

// outageReasons are the reasons of the condition Available that mean an outage. A group that is being
// created has others.
const outageReasons = v1alpha1.ReasonNoPrimary + "|" + v1alpha1.ReasonCommitsBlocked + "|" +
	v1alpha1.ReasonServiceLeadsElsewhere

// closedReasons are those of a server that is meant to have no clients.
const closedReasons = v1alpha1.ReasonStandby + "|" + v1alpha1.ReasonStandbyBehind + "|" + v1alpha1.ReasonSourceSilent +
	"|" + v1alpha1.ReasonClosedForCutover + "|" + hibernationReasons

// standbyBehind returns the PromQL for a standby that has not caught up with its source for five minutes, or not since
// its instance manager started.
//
// A standby without a pod exports no metric. So the second half of the query uses the last value of the past day, as
// long as the controller reports that the restore has not ended.
func standbyBehind() string {
	const synced = "mssql_standby_synced_timestamp_seconds"
	const unfinished = `{condition="Restored",reason!="` + v1alpha1.ReasonCuttingOver + `"}`
	behind := func(series string) string {
		return "time() - max by (namespace, name) (" + withNameLabel(series) + ") > 300"
	}

	return behind(synced) + " or " + behind("max_over_time("+synced+"[1d])") + ` and on (namespace, name) (` +
		`label_replace(kubectl_mssql_controller_group_condition` + unfinished +
		`, "name", "$1", "group", "(.+)") == 0` +
		` or kubectl_mssql_controller_instance_condition` + unfinished + ` == 0)`
}

// instanceDown uses a metric of the controller, because a server without a pod, or whose pod waits for a
// node, has no metrics. A full volume has an alert of its own.
const instanceDown = `max without (container, endpoint, instance, job, pod, reason)` +
	` (kubectl_mssql_controller_instance_condition{condition="Available",reason!~"` + closedReasons +
	"|" + v1alpha1.ReasonVolumeFull + `"}) == 0` +
	` unless on (namespace, name)` +
	` label_replace(mssql_instance_phase{phase="fenced"} == 1, "name", "$1", "pod", "(.+)-0")`

// volumeFills is true if less than 5 % of a volume are free, or less than 25 % and the last hour's growth fills it
// within 4 hours. The numbers are the kubelet's; mssql_up tells which volumes are SQL Server's.
const volumeFills = `(kubelet_volume_stats_available_bytes / kubelet_volume_stats_capacity_bytes < 0.05` +
	` or kubelet_volume_stats_available_bytes / kubelet_volume_stats_capacity_bytes < 0.25` +
	` and predict_linear(kubelet_volume_stats_available_bytes[1h], 4 * 3600) < 0)` +
	` and on (namespace, persistentvolumeclaim) label_replace(mssql_up, "persistentvolumeclaim", "` +
	v1alpha1.VolumeData + `-$1", "pod", "(.+)")`

// queueGrows returns the PromQL for a send or redo queue that is above 1 GiB, and has grown in the last half hour.
func queueGrows() string {
	growing := func(queue string) string {
		return fmt.Sprintf("(%[1]s > 2 ^ 30 and deriv(%[1]s[30m]) > 0)", "mssql_database_"+queue+"_queue_bytes")
	}

	return "max without (container, endpoint, instance, job, pod) (" + growing("send") + " or " + growing("redo") + ")"
}

// The subject and the next command of an alert with the labels namespace and name.
const (
	namespaceAndName = "{{ $labels.namespace }}/{{ $labels.name }}"
	statusCommand    = "kubectl mssql status -n {{ $labels.namespace }} {{ $labels.name }}"
)

// allAlerts returns the alerts of an installation. They use the metrics of docs/internals/controller.md and
// instance-manager.md. Each has test cases in testdata/alerts.
func allAlerts(o Options) []alert {
	const group = "{{ $labels.namespace }}/{{ $labels.group }}"
	const server = "{{ $labels.namespace }}/{{ $labels.pod }}"
	status := "kubectl mssql status -n {{ $labels.namespace }} {{ $labels.group }}"
	logs := "kubectl logs -n {{ $labels.namespace }} {{ $labels.pod }}"
	controllers := `{job="` + o.Namespace + "/" + Name + `"}`
	managers := `{job="` + o.Namespace + "/" + Name + `-instances"}`
	serverDown := `mssql_up == 0 unless on (namespace, pod) mssql_instance_phase{phase="fenced"} == 1 or up` +
		managers + " == 0"

	return []alert{
		{
			name:       "MSSQLFailoverBlocked",
			expr:       unlessGroupHibernated(groupMetric("failover_blocked") + " == 1"),
			pendingFor: "1m",
			severity:   "critical",
			summary:    "clients cannot write to " + group + ", and no replica can be promoted",
			command:    status,
		},
		{
			name:       "MSSQLWritesDown",
			expr:       groupMetric(`condition{condition="Available",reason=~"`+outageReasons+`"}`) + " == 0",
			pendingFor: "3m",
			severity:   "critical",
			summary:    "clients cannot write to " + group,
			command:    status,
		},
		{
			name:       "MSSQLInstanceDown",
			expr:       instanceDown,
			pendingFor: "10m",
			severity:   "critical",
			summary:    "the standalone instance {{ $labels.namespace }}/{{ $labels.name }} is not available",
			command:    "kubectl mssql status -n {{ $labels.namespace }} {{ $labels.name }}",
		},
		{
			name:       "MSSQLNotRestorable",
			expr:       unlessHibernated(notRestorable),
			pendingFor: "10m",
			severity:   "critical",
			summary: "recent changes in " + namespaceAndName +
				" are not in the backup store, or that cannot be checked",
			command: statusCommand,
		},
		{
			name:       "MSSQLStandbyBehind",
			expr:       unlessHibernated(standbyBehind()),
			pendingFor: "10m",
			severity:   "warning",
			summary:    "the standby " + namespaceAndName + " lacks backups of its source, or the source writes none",
			command:    statusCommand,
		},
		{
			name:       "MSSQLRestoreUnproven",
			expr:       unlessHibernated(restoreUnproven),
			pendingFor: "1h",
			severity:   "warning",
			summary:    "no recent restore test of " + namespaceAndName + " has succeeded",
			command:    statusCommand,
		},
		{
			// A group that is Healthy without a safe target is not meant to fail over automatically. Progressing ends
			// with any fault, and when a step is overdue. SwitchingOver does not, so it is no exception.
			name: "MSSQLNoSafeTarget",
			expr: groupMetric("safe_targets") + " == 0 and " + groupMetric("ready_replicas") + " > 1 unless " +
				inPhase("Healthy|Progressing|Paused|Starting|Bootstrapping|Restoring|Standby|Closed|"+
					"Hibernating|Hibernated|Waking"),
			pendingFor: "10m",
			severity:   "warning",
			summary:    "no replica of " + group + " can take over without data loss",
			command:    status,
		},
		{
			name:       "MSSQLRepeatedFailovers",
			expr:       groupMetric(`condition{condition="RepeatedFailovers"}`) + " == 1",
			pendingFor: "1m",
			severity:   "warning",
			summary:    group + " keeps failing over",
			command:    status,
		},
		{
			name:       "MSSQLGroupDegraded",
			expr:       groupMetric(`phase{phase="Degraded"}`) + " == 1",
			pendingFor: "15m",
			severity:   "warning",
			summary:    group + " is degraded",
			command:    status,
		},
		{
			name:       "MSSQLActionNeeded",
			expr:       actionNeeded(),
			pendingFor: "15m",
			severity:   "warning",
			summary: "{{ $labels.namespace }}/{{ $labels.group }}{{ $labels.name }} needs action: " +
				"{{ $labels.condition }}, {{ $labels.reason }}",
			command: "kubectl mssql explain {{ $labels.reason }}",
		},
		{
			// The series of the old leader ends before that of the new one begins.
			name: "MSSQLMaintenanceForgotten",
			expr: "max without (container, endpoint, instance, job, " +
				"pod) (max_over_time(kubectl_mssql_controller_group_phase{phase=\"Paused\"}[10m])) == 1",
			pendingFor: "12h",
			severity:   "warning",
			summary:    group + " is paused: there is no failover and no repair",
			command:    "kubectl mssql resume -n {{ $labels.namespace }} {{ $labels.group }}",
		},
		{
			// A server whose container keeps exiting, or whose node is lost, has no mssql_up.
			name:       "MSSQLServerDown",
			expr:       unlessPodHibernated(serverDown, managers),
			pendingFor: "5m",
			severity:   "warning",
			summary:    "the server of " + server + " does not respond",
			command:    logs,
		},
		{
			name:       "MSSQLDatabaseUnusable",
			expr:       unlessPodHibernated("mssql_databases_unusable > 0", managers),
			pendingFor: "5m",
			severity:   "critical",
			summary:    "{{ $value }} databases of " + server + " cannot be used",
			command:    logs,
		},
		{
			name:       "MSSQLVolumeFills",
			expr:       volumeFills,
			pendingFor: "5m",
			severity:   "critical",
			summary: "the volume {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }} is almost full: " +
				"SQL Server then stops accepting writes",
			command: "kubectl mssql check -n {{ $labels.namespace }}",
		},
		volumeFull(),
		volumeFilling(),
		logHeld(),
		agentJobFailed(),
		replicaBehind(1, "warning"),
		replicaBehind(5, "critical"),
		{
			name:       "MSSQLQueueGrows",
			expr:       withLongNameOfTarget(queueGrows()),
			pendingFor: "30m",
			severity:   "warning",
			summary: "{{ $labels.database }} on {{ $labels.namespace }}/{{ $labels.target }} falls behind: " +
				"{{ $value | humanize1024 }}B of log are not sent or not redone",
			command: `kubectl mssql status -n {{ $labels.namespace }} ` +
				`{{ or $labels.name (reReplaceAll "-[0-9]+$" "" $labels.target) }}`,
		},
		{
			name:       "MSSQLWriteLeaseMissing",
			expr:       "mssql_write_lease_missing == 1",
			pendingFor: "10m",
			severity:   "warning",
			summary: "the group of " + server +
				" has no write lease: if its primary is lost, a failover needs proof that the server stopped",
			command: "kubectl mssql explain NoWriteLease",
		},
		{
			name: "MSSQLEndpointCertificateExpires",
			expr: "(mssql_endpoint_certificate_expiry_timestamp_seconds or on (namespace, pod) " +
				endpointExpiryWhileHibernated() + ") - time() < 14 * 24 * 3600",
			pendingFor: "1h",
			severity:   "warning",
			summary:    "the endpoint certificate of " + server + " expires within 14 days",
			command:    "kubectl mssql check -n {{ $labels.namespace }}",
		},
		certificateExpires(30, "warning"),
		certificateExpires(7, "critical"),
		{
			// Only a leader that has run for two minutes counts. A controller that keeps crashing leads only for
			// moments, and one that waits for the leadership does nothing.
			name: "MSSQLOperatorGone",
			expr: "absent(leader_election_master_status" + controllers +
				" == 1 and on (namespace, pod) time() - process_start_time_seconds" + controllers + " > 120)",
			pendingFor: "5m",
			severity:   "critical",
			summary:    "no controller responds: there is no automatic failover",
			command:    "kubectl -n " + o.Namespace + " get pods",
		},
	}
}

// certificateExpires returns the alert for a certificate that expires within the given number of days. It leaves out
// endpoint certificates, which have an alert of their own. The query looks back five minutes, so that the alert does
// not end when another controller becomes the leader.
func certificateExpires(days int, severity string) alert {
	return alert{
		name: "MSSQLCertificateExpires",
		expr: fmt.Sprintf(
			`max without (container, endpoint, instance, job, pod)`+
				` (last_over_time(kubectl_mssql_controller_certificate_expiry_timestamp_seconds{kind!="Endpoint"}[5m]))`+
				` - time() < %d * 24 * 3600 unless on (namespace, server, kind) %s`,
			days, renewedAtWaking(),
		),
		pendingFor: "1h",
		severity:   severity,
		summary: fmt.Sprintf(
			"the {{ $labels.kind }} certificate of {{ $labels.namespace }}/{{ $labels.name }} expires within %d days",
			days,
		),
		command: "kubectl mssql status -n {{ $labels.namespace }} {{ $labels.server }}",
	}
}

// newPrometheusRule returns the PrometheusRule with all alerts of the installation, each with the link to its runbook.
func newPrometheusRule(o Options) *unstructured.Unstructured {
	var rules []any
	for _, a := range allAlerts(o) {
		rules = append(rules, map[string]any{
			"alert":  a.name,
			"expr":   a.expr,
			"for":    a.pendingFor,
			"labels": map[string]any{"severity": a.severity},
			"annotations": map[string]any{
				"summary":     a.summary,
				"command":     a.command,
				"runbook_url": runbooks + a.name + ".md",
			},
		})
	}

	return monitoringObject(o, "PrometheusRule", Name, map[string]any{
		"groups": []any{map[string]any{"name": "kubectl-mssql", "rules": rules}},
	})
}
