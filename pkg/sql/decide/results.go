package decide

// These are the results of a request, as they appear in status.lastRequest.
const (
	ResultRunning = "Running"
	ResultDone    = "Done"
	ResultRefused = "Refused"
	ResultFailed  = "Failed"
)
