package tsql

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// Kinds of the jobs of change data capture.
const (
	CaptureJob = "capture"
	CleanupJob = "cleanup"
)

// AddCaptureJob creates a job of change data capture, and starts it if it captures. Settings that are 0
// are those of SQL Server.
func AddCaptureJob(j ag.CaptureJob) string { return execCaptureProcedure("sp_cdc_add_job", j) }

// ChangeCaptureJob gives a job the settings of j. One that runs heeds them after its next start.
func ChangeCaptureJob(j ag.CaptureJob) string { return execCaptureProcedure("sp_cdc_change_job", j) }

// execCaptureProcedure calls a procedure in the database of the job. Each kind takes its own settings only.
func execCaptureProcedure(procedure string, j ag.CaptureJob) string {
	text := "EXEC sys." + procedure + " @job_type = " + Literal(j.Kind)
	add := func(name string, value int64) {
		if value > 0 {
			text += "," + namedArgument(name, intLiteral(value))
		}
	}
	if j.Kind == CleanupJob {
		add("retention", j.Retention)
		add("threshold", j.Threshold)
	} else if j.MaxTrans > 0 { // its settings are known
		add("maxtrans", j.MaxTrans)
		add("maxscans", j.MaxScans)

		text += "," + namedArgument("continuous", bitLiteral(j.Continuous))
		if j.Continuous { // otherwise there is no pause between scans
			text += "," + namedArgument("pollinginterval", intLiteral(j.PollingInterval))
		}
	}

	return batch("USE "+Ident(j.Database), text, "USE [master]")
}
