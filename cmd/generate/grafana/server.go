package grafana

import (
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/units"
)

// ofPod selects a metric of the chosen server. match has further matchers, each after a comma.
func ofPod(metric, match string) string {
	return metric + `{namespace="$namespace", pod="$pod"` + match + "}"
}

// gauge is a metric of the chosen server with only the given labels.
func gauge(metric, by string) string { return "max by (" + by + ") (" + ofPod(metric, "") + ")" }

// rate is the increase of a counter per second. It aggregates last, because only the counter itself shows a restart.
func rate(metric, by string) string {
	return "max by (" + by + ") (rate(" + ofPod(metric, "") + "[$__rate_interval]))"
}

func used(by string) string {
	return "max by (" + by + ") (1 - " + ofPod("mssql_volume_available_bytes", "") + " / " +
		ofPod("mssql_volume_size_bytes", "") + ")"
}

func server() board {
	return board{
		name:  "server",
		title: "Server",
		description: "One SQL Server, of a group or a standalone instance: load, memory, I/O, " +
			"transaction log and backups.",
		variables: []*dashboard.QueryVariableBuilder{
			variable("namespace", "Namespace", "mssql_instance_phase", "namespace"),
			variable(
				"group", "Group or instance", `mssql_instance_phase{namespace="$namespace"}`, "pod",
			).Regex("/^(.+)-[0-9]+$/"),
			variable("pod", "Pod", `mssql_instance_phase{namespace="$namespace", pod=~"$group-[0-9]+"}`, "pod"),
		},
		rows: []row{overview(), load(), memory(), storage(), transactionLog(), backups()},
	}
}

func overview() row {
	databases := "sum(" + gauge("mssql_database_state", "database, state") + ")"
	notOnline := "sum(max by (database, state) (" + ofPod("mssql_database_state", `, state!="ONLINE"`) + ")) or 0 * " +
		databases

	return row{
		title: "Overview",
		panels: []panel{
			figure("Server", "Whether the instance manager's last login and query succeeded.",
				none, gauge("mssql_up", "")).
				Mappings(words(word{value: "1", text: "up", color: "green"}, word{
					value: "0",
					text:  "down",
					color: "red",
				})),
			labeled("Role", "The role that the server reports. A standalone instance has none.", line{
				expr:   gauge("mssql_replica_role", "role") + " == 1",
				legend: "{{role}}",
			}),
			labeled("Version", "Version and edition of SQL Server.", line{
				expr:   gauge("mssql_info", "version, edition"),
				legend: "{{version}} {{edition}}",
			}),
			figure("Connections", "User sessions, including those of the operator.",
				none, "sum("+gauge("mssql_connections", "db")+")"),
			figure("Databases not online", "Databases in another state than ONLINE, such as RESTORING or SUSPECT.",
				none, notOnline).Thresholds(colors(from(0, "green"), from(1, "orange"))),
			figure("Fullest volume", "The part in use of the server's fullest volume.",
				units.PercentUnit, used("")).Thresholds(fullness()),
		},
	}
}

func load() row {
	return row{
		title: "Load",
		panels: []panel{
			graph("Batch requests", "Batches per second, including those of the operator.", units.OpsPerSecond, line{
				expr:   rate("mssql_batch_requests", ""),
				legend: "batches",
			}),
			counts("Connections", "User sessions by their current database.", line{
				expr:   gauge("mssql_connections", "db"),
				legend: "{{db}}",
			}),
			graph("Errors and deadlocks", "Errors of users, errors that ended a connection, and deadlocks, per second.",
				units.OpsPerSecond,
				line{expr: rate("mssql_user_errors", ""), legend: "user errors"},
				line{expr: rate("mssql_kill_connection_errors", ""), legend: "ended connections"}, line{
					expr:   rate("mssql_deadlocks", ""),
					legend: "deadlocks",
				}),
		},
	}
}

func memory() row {
	return row{
		title: "Memory",
		panels: []panel{
			graph("Memory", "Memory of SQL Server. It is normal for it to grow to its limit and stay there.",
				units.BytesIEC,
				line{expr: gauge("mssql_resident_memory_bytes", ""), legend: "resident"}, line{
					expr:   gauge("mssql_virtual_memory_bytes", ""),
					legend: "committed",
				}),
			graph("Page life expectancy",
				"How long an unused page stays in the buffer pool. It starts at 0 with the server; "+
					"repeated drops mean too little memory.", units.Seconds,
				line{expr: gauge("mssql_page_life_expectancy_seconds", ""), legend: "page life expectancy"}),
			graph("Buffer cache hit ratio", "Pages that were found in memory.", units.Percent, line{
				expr:   gauge("mssql_buffer_cache_hit_ratio", ""),
				legend: "hit ratio",
			}).Max(100),
		},
	}
}

func storage() row {
	const by, legend = "db, operation", "{{db}} {{operation}}"

	return row{
		title: "I/O",
		panels: []panel{
			graph("I/O latency",
				"Average time of a read or write of each database's files. There is no value without I/O.",
				units.Seconds,
				line{
					expr: rate("mssql_io_stall_seconds", by) + " / (" + rate("mssql_io_operations_total", by) +
						" > 0)",
					legend: legend,
				}),
			graph("I/O operations", "Reads and writes of each database's files per second.", units.IOOpsPerSecond, line{
				expr:   rate("mssql_io_operations_total", by),
				legend: legend,
			}),
			graph("Volumes", "The part in use of each volume.", units.PercentUnit, line{
				expr:   used("volume"),
				legend: "{{volume}}",
			}).Max(1),
		},
	}
}

func transactionLog() row {
	return row{
		title: "Transaction log",
		panels: []panel{
			graph("Log in use",
				"The part of each transaction log that cannot be reused yet. It falls with each log backup.",
				units.BytesIEC,
				line{expr: gauge("mssql_log_used_bytes", "database"), legend: "{{database}}"}).Span(6),
			graph("Log growths", "How often the log files grew, per second. Commits wait while a file grows.",
				units.OpsPerSecond, line{expr: rate("mssql_log_growths", "db"), legend: "{{db}}"}).Span(6),
			list("Logs",
				"What each transaction log waits for before it can be reused. "+
					"LOG_BACKUP is normal between two log backups.",
				column{expr: gauge("mssql_log_reuse_wait", "database, reason")},
				column{title: "size", unit: units.BytesIEC, expr: gauge("mssql_log_size_bytes", "database")},
				column{title: "in use", unit: units.PercentUnit, expr: gauge("mssql_log_used_ratio", "database")},
			).SortBy(sortBy("size", true)),
		},
	}
}

// backups are those of the whole group: their series move to the replica that takes them.
func backups() row {
	const off = "no backups by the operator"
	of := func(metric, match string) string {
		return metric + `{namespace="$namespace", pod=~"$group-[0-9]+"` + match + "}"
	}
	newest := func(kind string) column {
		return column{
			title: kind,
			unit:  units.DateTimeFromNow,
			expr:  "1000 * max by (database) (" + of("mssql_backup_timestamp_seconds", `, type="`+kind+`"`) + ")",
		}
	}
	spool := of("mssql_backup_spool_bytes", "")

	return row{
		title: "Backups of the group or instance",
		panels: []panel{
			graph("Not in the store",
				"Age of the newest moment to which each database can be restored. Above the tolerance, "+
					"backups count as failing.", units.Seconds,
				line{
					expr: "time() - (max by (database) (" + of("mssql_backup_restorable_timestamp_seconds", "") +
						") > 0)",
					legend: "{{database}}",
				},
				line{expr: "max(" + of("mssql_backup_tolerance_seconds", "") + ")", legend: "tolerance"}).
				Span(12).
				NoValue(off),
			list("Newest backups", "When the newest backup of each type in the store finished.",
				newest("full"), newest("differential"), newest("log")).
				OverrideByRegexp("/^(full|log)$/", inWords(word{
					value: "0",
					text:  "none",
					color: "red",
				})).OverrideByName("differential", inWords(word{value: "0", text: "none", color: "text"})),
			figure("Waiting for upload", "Backups on the servers' volumes that are not in the store yet.",
				units.BytesIEC, "sum(max by (pod) ("+spool+"))").Span(8),
			figure("Failures", "Failed backups and requests to the store since the instance managers started.", none,
				"sum(max by (pod, type, reason) ("+of("mssql_backup_failures_total", "")+")) or 0 * max("+spool+
					")").Span(8),
			figure(
				"Last successful restore test",
				"When a restore test last proved the backups.",
				units.DateTimeFromNow,
				`1000 * max(mssql_restore_test_timestamp_seconds{namespace="$namespace", name="$group", result="Succeeded"})`,
			).
				Span(8).
				NoValue("none"),
		},
	}
}
