package manifests

import "fmt"

// These alerts aggregate the instance managers' series, so that they continue when a pod gets another address or a
// series moves to a new primary.

func volumeBytes(what string) string {
	return "max by (namespace, pod, volume) (mssql_volume_" + what + "_bytes)"
}

func volumeUsed() string { return "(" + volumeBytes("size") + " - " + volumeBytes("available") + ")" }

// volumeAlert returns an alert about how full a volume is. state ends its summary. It names the PVC in the same label
// as MSSQLVolumeFills does, so that Alertmanager can group them.
func volumeAlert(name, expr, wait, severity, state string) alert {
	return alert{
		name:       name,
		expr:       withNameLabel(`label_join(` + expr + `, "persistentvolumeclaim", "-", "volume", "pod")`),
		pendingFor: wait,
		severity:   severity,
		summary: "the volume {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }} is {{ $value | " +
			"humanizePercentage }} full" + state,
		command: statusCommand,
	}
}

func volumeFull() alert {
	return volumeAlert(
		"MSSQLVolumeFull", volumeUsed()+" / "+volumeBytes("size")+" > 0.95", "2m", "critical", ": writes may fail",
	)
}

// volumeFilling forecasts the bytes in use, which an expansion does not change. It begins at half of the volume,
// because the first load of a new one is no trend.
func volumeFilling() alert {
	expr := volumeUsed() + " / " + volumeBytes("size") + " > 0.5 and predict_linear(" + volumeUsed() +
		"[6h:5m], 24 * 3600) > " + volumeBytes("size")

	return volumeAlert("MSSQLVolumeFilling", expr, "1h", "warning",
		", and full within 24 hours at the rate of the last 6")
}

// logHeld returns the alert for transaction logs that cannot be truncated and take more than half of their volume. It
// counts only the part of the logs that is in use: files stay large after a truncation, and LOG_BACKUP is the usual
// state between two log backups. The reason is not a label, because it alternates while both reasons apply.
func logHeld() alert {
	const held = `sum by (namespace, pod) (max by (namespace, pod, database) (mssql_log_used_bytes)` +
		` and on (namespace, pod, database)` +
		` max_over_time(mssql_log_reuse_wait{reason=~"AVAILABILITY_REPLICA|LOG_BACKUP"}[5m]) > 0)`
	const volume = `(max by (namespace, pod) (mssql_volume_size_bytes{volume="log"}) or max by (namespace, pod)` +
		` (mssql_volume_size_bytes{volume="data"}))`

	return alert{
		name:       "MSSQLLogHeld",
		expr:       "max by (namespace, name) (" + withNameLabel(held+" / "+volume) + ") > 0.5",
		pendingFor: "15m",
		severity:   "warning",
		summary: "transaction logs of " + namespaceAndName +
			" wait for a replica or a log backup, and take {{ $value | humanizePercentage }} of their volume",
		command: statusCommand,
	}
}

// replicaBehind returns the alert for a replica that lags by more than minutes. It keeps the last value for two
// minutes, because the lag is unknown during a failover and while a replica reconnects.
func replicaBehind(minutes int, severity string) alert {
	return alert{
		name: "MSSQLReplicaBehind",
		expr: fmt.Sprintf("max by (namespace, name, target) (%s) > %d",
			withNameLabel("last_over_time(mssql_database_lag_seconds[2m])"), minutes*60),
		pendingFor: "5m",
		severity:   severity,
		summary: "the replica {{ $labels.namespace }}/{{ $labels.target }} is {{ $value | humanizeDuration }} " +
			"behind its primary",
		command: statusCommand,
	}
}
