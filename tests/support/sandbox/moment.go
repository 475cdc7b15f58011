package sandbox

// MomentQuery returns a whole second for --at that lies after all earlier commits and before all later ones. It reads
// the server's clock, because that of the user's machine can differ.
const MomentQuery = "WAITFOR DELAY '00:00:02'; SELECT CONVERT(varchar(19), SYSUTCDATETIME(), 126) + 'Z' AS moment"
