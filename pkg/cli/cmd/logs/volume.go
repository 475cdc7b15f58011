package logs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/connection"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// loginTimeout is short, because a server that hangs must not hold back the containers' logs for long.
	loginTimeout = 8 * time.Second
	// filesTimeout limits the reading of the files of one replica.
	filesTimeout = time.Minute
	// maxFileLines is the most lines that are shown from the files of one replica.
	maxFileLines = 100_000
	// outputDelay is how much later than SQL Server the kubelet may stamp the same line.
	outputDelay = 2 * time.Second
)

// volumeAccess is what is needed to have SQL Server read its log files.
type volumeAccess struct {
	admin *connection.Admin
	// zoneName is the time zone that the spec gives the servers.
	zoneName string
}

// findVolumeAccess reads the password of sa. The files are read only as sa, with the user's own rights: they go back
// further than the logs that Kubernetes lets the user read.
func (o *Options) findVolumeAccess(ctx context.Context, c client.Client, namespace string) (volumeAccess, error) {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()

	view, err := o.findServer(ctx, c, namespace)
	if err != nil {
		return volumeAccess{}, err
	}

	admin, err := connection.AsAdmin(ctx, &change.Call{
		Factory: o.Factory, Streams: o.Streams, Verb: "logs", Name: o.Name, Namespace: namespace, Client: c, View: view,
	})

	return volumeAccess{admin: admin, zoneName: view.ServerSpec().Timezone}, err
}

// addErrorLogs fills the time that the container's logs do not cover from the error logs on the volume, and notes what
// is still missing.
func (r *reader) addErrorLogs(ctx context.Context, s stream, log *containerLog) {
	covered, openings := r.findCoverage(ctx, s)

	gaps := r.neededPeriod(log.lines).without(covered)
	if len(gaps) == 0 {
		return
	}

	search := r.newFileSearch(s, tsql.ServerLog, period{from: gaps[0].from, to: gaps[len(gaps)-1].to}, log.lines)
	search.isWanted = func(line Line) bool {
		isInGap := slices.ContainsFunc(gaps, func(gap period) bool { return gap.contains(line.At) })
		return isInGap && IsAtLeastLevel(line, r.options.Level) && !isRepeatedIn(openings, line)
	}

	err := r.searchVolume(ctx, s, search)

	log.lines = append(search.lines, log.lines...)
	slices.SortStableFunc(log.lines, compareTimes)
	log.lines = r.cutToTail(log.lines)

	onlyErrorLog := fmt.Errorf("only SQL Server's error log is left, without the instance manager's lines; "+
		"%s shows crashes", r.options.Factory.Program().Command("history", r.options.Name))

	for _, gap := range gaps {
		gap = gap.since(r.neededPeriod(log.lines).from)
		r.noteUnreached(log, s.source, gap, search.reached, err)

		if !r.options.ErrorLog && !search.reached.IsZero() {
			log.addNote(s.source, gap.since(search.reached), onlyErrorLog)
		}
	}
}

// readAgentLog returns the lines of SQL Server Agent's log in the asked period. Only the volume has them.
func (r *reader) readAgentLog(ctx context.Context, s stream) containerLog {
	search := r.newFileSearch(s, tsql.AgentLog, r.asked, nil)
	search.isWanted = func(line Line) bool { return r.asked.contains(line.At) && IsAtLeastLevel(line, r.options.Level) }

	err := r.searchVolume(ctx, s, search)
	if err != nil && search.reached.IsZero() {
		return containerLog{err: fmt.Errorf("the Agent's log of %s: %w", s.source, err)}
	}

	log := containerLog{lines: r.cutToTail(search.lines)}
	r.noteUnreached(&log, "the Agent's log of "+s.source, r.neededPeriod(log.lines), search.reached, err)

	return log
}

// noteUnreached notes the part of a period that lies before what the files have given. err is why the search ended
// early, or nil. That every log begins at some time needs no note if the user has named no time.
func (r *reader) noteUnreached(log *containerLog, subject string, wanted period, reached time.Time, err error) {
	switch {
	case err != nil:
		log.addNote(subject, wanted.before(reached), err)
	case r.asked != period{}:
		log.addNote(subject, wanted.before(reached), errNothingOlder)
	}
}

// newFileSearch returns a search that ends when it has enough lines for --tail, together with those of the known lines
// that are later than the period.
func (r *reader) newFileSearch(s stream, kind tsql.LogKind, wanted period, known []Line) *fileSearch {
	search := &fileSearch{source: s.source, kind: kind, wanted: wanted, limit: maxFileLines}
	if r.options.Tail < 0 {
		return search
	}

	missing := r.options.Tail
	for _, line := range known {
		if wanted.endsBy(line.At) {
			missing--
		}
	}

	search.limit = int(min(max(missing, 1), maxFileLines))

	return search
}

// searchVolume logs in to a replica and runs a search of its log files.
func (r *reader) searchVolume(ctx context.Context, s stream, search *fileSearch) error {
	if s.isStopped {
		return errors.New("the logs on the volume can be read only while SQL Server runs")
	}

	access, err := r.volumeAccess()
	if err != nil {
		return fmt.Errorf("only sa can read the logs on the volume: %w", err)
	}

	ctx, cancel := context.WithTimeout(ctx, filesTimeout)
	defer cancel()

	loginCtx, cancelLogin := context.WithTimeout(ctx, loginTimeout)
	defer cancelLogin()

	err = access.admin.WithSession(loginCtx, s.pod, func(_ context.Context, conn mssql.Conn) error {
		return search.run(ctx, conn, access.zoneName)
	})

	switch {
	case err != nil:
		return fmt.Errorf("read the logs on the volume: %w", err)
	case len(search.lines) == maxFileLines:
		return fmt.Errorf("at most %d lines of the volume are shown; use --until to see earlier ones", maxFileLines)
	}

	return nil
}

// isRepeatedIn reports whether a line from a file is also one of the first lines of a container's log. By its own time,
// such a line lies just before that log.
func isRepeatedIn(openings []Line, line Line) bool {
	words := func(l Line) []string { return strings.Fields(withoutServerTimestamp(l.Text)) }

	return slices.ContainsFunc(openings, func(other Line) bool {
		return other.At.Sub(line.At).Abs() < outputDelay && slices.Equal(words(other), words(line))
	})
}
