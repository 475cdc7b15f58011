package logs

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/cron"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// maxFiles is the most files of one log that SQL Server can be set to keep.
	maxFiles = 100
	// msgNoLogFile is SQL Server's error for a log file that it cannot open.
	msgNoLogFile = 22004
	// clockChange is how far clocks are put back at the end of daylight saving time.
	clockChange = time.Hour
)

// errEnoughRows ends the reading of a result.
var errEnoughRows = errors.New("no more rows are needed")

// fileSearch collects the latest wanted lines of a period from the files of one log. SQL Server reads the files, and so
// takes care of their place and their encoding.
type fileSearch struct {
	source   string
	kind     tsql.LogKind
	wanted   period
	isWanted func(Line) bool
	limit    int

	// lines is the result, in time order. It is complete from the time reached on, which is zero if nothing was found.
	lines   []Line
	reached time.Time
}

// run reads the files from the newest to the oldest, until one begins before the period or the limit is reached.
func (f *fileSearch) run(ctx context.Context, conn mssql.Conn, zoneName string) error {
	clock, err := mssql.FirstRow(conn.Query(ctx, tsql.UTCOffset()))
	if err != nil {
		return err
	}

	streamer, canStream := conn.(mssql.Streamer)
	if clock == nil || !canStream {
		return errors.New("the server did not tell its time zone")
	}

	zone := serverZone(zoneName, clock.Time("utc"), time.Duration(clock.Int("utc_offset"))*time.Minute)

	for number := range maxFiles {
		isDone, err := f.readFile(ctx, streamer, number, zone)

		isMissing := err != nil && mssql.AsError(err).Number == msgNoLogFile
		switch {
		case isMissing && number > 0:
			return nil
		case isMissing && f.kind == tsql.AgentLog:
			return fmt.Errorf("SQL Server Agent has written none; see whether it is enabled: %w", err)
		case err != nil || isDone:
			return err
		}
	}

	return nil
}

// readFile puts the wanted lines of one file before those of the newer files. It reports whether older files are of no
// use. The file's times are local, so the server is asked for more than the period, in case the clocks were changed.
func (f *fileSearch) readFile(ctx context.Context, conn mssql.Streamer, number int, zone *time.Location) (bool, error) {
	from, to := localTime(f.wanted.from, -clockChange, zone), localTime(f.wanted.to, clockChange, zone)
	room := f.limit - len(f.lines)

	var lines []Line
	var first time.Time

	decoder := &rowDecoder{source: f.source, kind: f.kind, zone: zone}
	keepWanted := &rowSink{handleRow: func(row mssql.Row) error {
		for _, line := range decoder.decode(row) {
			if first.IsZero() {
				first = line.At
			}

			if f.isWanted(line) {
				lines = append(lines, line)
			}
		}

		lines = lines[max(0, len(lines)-room):]

		return nil
	}}
	if err := conn.Stream(ctx, tsql.LogBetween(f.kind, number, from, to), keepWanted); err != nil {
		return false, err
	}

	f.lines = append(lines, f.lines...)
	if len(f.lines) == f.limit {
		f.reached = f.lines[0].At
		return true, nil
	}

	if !first.IsZero() {
		f.reached = first
	}

	if from.IsZero() {
		return false, nil
	}

	if !first.IsZero() && !first.After(f.wanted.from) {
		return true, nil
	}

	// A quiet server may have written its last line before the period long ago.
	stopAtOnce := &rowSink{handleRow: func(mssql.Row) error { return errEnoughRows }}

	err := conn.Stream(ctx, tsql.LogBetween(f.kind, number, time.Time{}, from), stopAtOnce)
	if errors.Is(err, errEnoughRows) {
		f.reached = f.wanted.from
		return true, nil
	}

	return false, err
}

// serverZone returns the time zone of a server whose clock is ahead of UTC by offset at the time now. The named zone
// also knows earlier offsets, but SQL Server does not always follow it.
func serverZone(name string, now time.Time, offset time.Duration) *time.Location {
	seconds := int(offset.Round(15 * time.Minute).Seconds()) // The two clocks are not read at the same instant.

	if zone, err := cron.Zone(name); err == nil {
		if _, expected := now.In(zone).Zone(); expected == seconds {
			return zone
		}
	}

	return time.FixedZone("", seconds)
}

// localTime returns what the server's clock shows at a moment, plus a margin, as if in UTC. The zero time stays zero.
func localTime(at time.Time, margin time.Duration, zone *time.Location) time.Time {
	if at.IsZero() {
		return at
	}

	_, offset := at.In(zone).Zone()

	return at.UTC().Add(time.Duration(offset)*time.Second + margin)
}

// momentOf returns the moment at which the server's clock showed a local time. Of a time that occurs twice it takes the
// first, unless the previous line of the file is already well past that.
func momentOf(local, previous time.Time, zone *time.Location) time.Time {
	const day = 24 * time.Hour

	_, offsetBefore := local.Add(-day).In(zone).Zone()
	_, offsetAfter := local.Add(day).In(zone).Zone()
	first := local.Add(-time.Duration(offsetBefore) * time.Second)
	second := local.Add(-time.Duration(offsetAfter) * time.Second)

	fits := func(at time.Time) bool { return localTime(at, 0, zone).Equal(local) }
	if fits(second) && (!fits(first) || previous.Sub(first) > time.Minute) {
		return second
	}

	return first
}

// rowDecoder turns the rows of one file into lines. It must see them in order.
type rowDecoder struct {
	source   string
	kind     tsql.LogKind
	zone     *time.Location
	previous time.Time
	levels   classifier
}

// agentLevels has the level of each value of the column ErrorLevel. Any other value is information.
var agentLevels = map[int64]string{1: "error", 2: "warn"}

// decode returns the lines of one entry of a log, as a container's log would have them.
func (d *rowDecoder) decode(row mssql.Row) []Line {
	local := row.Time("LogDate")
	d.previous = momentOf(local, d.previous, d.zone)

	stamp := local.Format(serverTimeLayout)
	entry := Line{At: d.previous, Source: d.source, Server: true}

	if d.kind == tsql.AgentLog {
		entry.Text = stamp + " " + row.Text("Text")
		entry.Level = agentLevels[row.Int("ErrorLevel")]
	} else {
		entry.Text = fmt.Sprintf("%s %-11s %s", stamp, row.Text("ProcessInfo"), row.Text("Text"))
		entry = d.levels.assignLevel(entry)
	}

	var lines []Line
	for text := range strings.Lines(entry.Text) {
		line := entry
		line.Text = strings.TrimRight(text, "\r\n")
		lines = append(lines, line)
	}

	return lines
}

// rowSink is an [mssql.Sink] that passes each row on while it arrives, and ignores everything else.
type rowSink struct {
	handleRow func(mssql.Row) error
	columns   []string
}

// Columns implements [mssql.Sink].
func (s *rowSink) Columns(columns []mssql.Column) error {
	s.columns = nil
	for _, column := range columns {
		s.columns = append(s.columns, column.Name)
	}

	return nil
}

// Row implements [mssql.Sink].
func (s *rowSink) Row(values []any) error {
	return s.handleRow(mssql.Result{Columns: s.columns, Rows: [][]any{values}}.Row(0))
}

// End implements [mssql.Sink].
func (*rowSink) End() error { return nil }

// Affected implements [mssql.Sink].
func (*rowSink) Affected(int64) error { return nil }

// Notice implements [mssql.Sink].
func (*rowSink) Notice(mssql.Notice) error { return nil }
