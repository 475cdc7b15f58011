package views

import "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"

// captureJobs is the table of msdb about the jobs of change data capture.
func captureJobs() viewMaker {
	type job = engine.Job

	return view("dbo", "cdc_jobs", func(rd *Reader, _ engine.DatabaseID) ([]job, error) {
		a, err := rd.In.ReadAgent(rd.Now, rd.ID, "cdc_jobs")
		if err != nil {
			return nil, err
		}

		var l []job
		for _, j := range a.Jobs {
			if j.Capture != nil {
				l = append(l, *j)
			}
		}

		return l, nil
	},
		integer("database_id", func(r *job) int { return int(r.Capture.Database) }),
		nv("job_type", 20, func(r *job) string { return r.Capture.Kind }),
		guid("job_id", func(r *job) engine.GUID { return r.ID }),
		integer("maxtrans", func(r *job) int { return r.Capture.MaxTrans }),
		integer("maxscans", func(r *job) int { return r.Capture.MaxScans }),
		bit("continuous", func(r *job) bool { return r.Capture.Continuous }),
		integer("pollinginterval", func(r *job) int { return r.Capture.PollingInterval }),
		integer("retention", func(r *job) int { return r.Capture.Retention }),
		integer("threshold", func(r *job) int { return r.Capture.Threshold }),
	)
}
