package tsql

// Detail is a part of [Observe] that no safety rule needs. One wrong column fails a whole batch when it is compiled, so
// each detail can be tried alone, and left out.
type Detail struct{ name, columns, from string }

// Details is a list without duplicates.
type Details []Detail

var (
	lockWaitDetail = Detail{
		name:    "ObserveLockWaits",
		columns: "(SELECT MAX(wait_time) FROM sys.dm_exec_requests WHERE wait_type LIKE N'LCK%') AS lock_wait_ms",
	}
	connectErrorDetail = Detail{
		name:    "ObserveConnectErrors",
		columns: "rs.last_connect_error_number,\n  rs.last_connect_error_description",
		from:    " FROM sys.dm_hadr_availability_replica_states AS rs",
	}
	redoRateDetail = Detail{
		name:    "ObserveRedoRate",
		columns: "s.redo_rate",
		from:    " FROM sys.dm_hadr_database_replica_states AS s",
	}
	// Each limit for the lag treats an unknown one as too large.
	lagDetail = Detail{
		name:    "ObserveLag",
		columns: "s.secondary_lag_seconds",
		from:    " FROM sys.dm_hadr_database_replica_states AS s",
	}
	ageDetail = Detail{
		name:    "ObserveDatabaseAges",
		columns: "DATEDIFF(minute, d.create_date, GETDATE()) AS age_minutes",
		from:    " FROM sys.databases AS d",
	}
	expiryDetail = Detail{
		name:    "ObserveCertificateExpiry",
		columns: "c.expiry_date",
		from:    " FROM sys.certificates AS c",
	}
	// seedingDetail is a whole result set.
	seedingDetail = Detail{name: "ObserveSeedings"}
)

// SeedingsUnreadColumn is the only column of the result set that stands in for omitted seedings.
const SeedingsUnreadColumn = "seedings_unread"

// AllDetails returns all that [ObserveWithout] can leave out.
func AllDetails() Details {
	return Details{
		lockWaitDetail, connectErrorDetail, redoRateDetail, lagDetail, ageDetail, expiryDetail, seedingDetail,
	}
}

// TryDetail reads one detail alone, which shows whether the server accepts it.
func TryDetail(group string, detail Detail) string {
	if detail == seedingDetail {
		return namedBatch(detail.name, seedingsQuery(Literal(group)))
	}

	return namedBatch(detail.name, "SELECT TOP (1) "+detail.columns+detail.from)
}
