package advice

// LogKeyServerFailed is a field in the instance manager's log. It is true if the container ends because SQL Server has
// exited with an error. The exit code cannot tell that, because both processes use the code 1.
const LogKeyServerFailed = "serverFailed"

// LogKeyNodeProblem stands beside [LogKeyServerFailed]. It has the problem of the node that explains the exit, or "".
const LogKeyNodeProblem = "nodeProblem"
