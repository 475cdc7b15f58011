package tsql

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// Kinds of the jobs of change data capture.
const (
	CaptureJob = "capture"
	CleanupJob = "cleanup"
)

// AddCaptureJob creates a job of change data capture, and starts it if it is a capture job. A setting that is 0 gets
// SQL Server's default.
func AddCaptureJob(job ag.CaptureJob) string {
	return named("AddCaptureJob", execCaptureProcedure("sp_cdc_add_job", job))
}

// ChangeCaptureJob changes the settings of a job of change data capture. A running job uses them after its next start.
func ChangeCaptureJob(job ag.CaptureJob) string {
	return named("ChangeCaptureJob", execCaptureProcedure("sp_cdc_change_job", job))
}

// execCaptureProcedure returns the batch that calls a procedure of change data capture in the database of the job. It
// passes only the settings of the job's kind, because the procedures accept no others.
func execCaptureProcedure(procedure string, job ag.CaptureJob) string {
	call := "EXEC sys." + procedure + " @job_type = " + Literal(job.Kind)
	addIfSet := func(name string, value int64) {
		if value > 0 {
			call += "," + namedArgument(name, intLiteral(value))
		}
	}

	if job.Kind == CleanupJob {
		addIfSet("retention", job.Retention)
		addIfSet("threshold", job.Threshold)
	} else if job.MaxTrans > 0 { // 0 means that the settings of the capture job are unknown
		addIfSet("maxtrans", job.MaxTrans)
		addIfSet("maxscans", job.MaxScans)

		call += "," + namedArgument("continuous", bitLiteral(job.Continuous))
		if job.Continuous { // only a continuous job pauses between scans
			call += "," + namedArgument("pollinginterval", intLiteral(job.PollingInterval))
		}
	}

	return batch("USE "+Ident(job.Database), call, "USE [master]")
}
