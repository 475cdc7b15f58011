package logs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

const (
	// readTimeout limits the reading of everything that one container has logged so far.
	readTimeout = 3 * time.Minute
	// firstLineDelay is how soon after its start a container has written a line. If its log begins later, the kubelet
	// has rotated the beginning away.
	firstLineDelay = 10 * time.Second
	// openingBytes is how much of a log is read to learn how it begins.
	openingBytes = 16 << 10
)

// errNothingOlder is the reason for a period before the oldest line that is left.
var errNothingOlder = errors.New("no log goes back that far")

// containerLog is what a container has logged in the asked period.
type containerLog struct {
	lines []Line
	// newest is the time of the last line that was read, even if it is not shown.
	newest time.Time
	// notes name the parts of the period whose lines are missing.
	notes []string
	err   error
}

// readExisting returns the lines of a container in the asked period, in time order. They come from its present run,
// its previous run and, for the time that those do not cover, from SQL Server's error logs on the volume.
func (r *reader) readExisting(ctx context.Context, s stream) containerLog {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	if r.options.Agent {
		return r.readAgentLog(ctx, s)
	}

	log := r.readRun(ctx, s)

	isUnreadable := log.err != nil && !isLogMissing(log.err)
	if r.options.Previous || isUnreadable || r.options.Tail == 0 {
		return log
	}

	r.addPreviousRun(ctx, s, &log)

	switch {
	case s.isOperator && r.asked != period{}:
		covered, _ := r.findCoverage(ctx, s)
		for _, gap := range r.neededPeriod(log.lines).without(covered) {
			log.addNote("the operator's pod "+s.pod, gap, errNothingOlder)
		}
	case !s.isOperator && s.container == v1alpha1.ContainerName:
		r.addErrorLogs(ctx, s, &log)
	}

	return log
}

// readRun returns the lines of one run of a container.
func (r *reader) readRun(ctx context.Context, s stream) containerLog {
	read := func(tailLines *int64) (log containerLog) {
		opts := r.logOptions(s, time.Time{})
		opts.TailLines = tailLines

		log.err = r.readLines(ctx, s, opts, func(line Line, isShown bool) bool {
			log.newest = line.At
			if isShown {
				log.lines = append(log.lines, line)
			}

			return !r.asked.endsBy(line.At)
		})
		log.lines = r.cutToTail(log.lines)

		return log
	}

	// The kubelet counts lines that the filters hide, so its tail can be too short. One line is needed in any case,
	// because --follow continues after it.
	if r.options.Tail >= 0 && r.asked.to.IsZero() {
		if log := read(new(max(r.options.Tail, 1))); log.err != nil || r.fillsTail(log.lines) {
			return log
		}
	}

	return read(nil)
}

// addPreviousRun adds the lines from before the container's last restart, if the asked period needs them.
func (r *reader) addPreviousRun(ctx context.Context, s stream, log *containerLog) {
	if !s.previousEnd.After(r.neededPeriod(log.lines).from) {
		return
	}

	s.previous = true

	previous := r.readRun(ctx, s)
	if previous.err != nil && !isLogMissing(previous.err) {
		log.notes = append(log.notes, fmt.Sprintf("the previous run of %v", previous.err))
	}

	// While a container waits for its restart, the kubelet gives the same run as the present and as the previous one.
	if len(log.lines) > 0 {
		first := log.lines[0].At
		previous.lines = slices.DeleteFunc(previous.lines, func(line Line) bool { return !line.At.Before(first) })
	}

	log.lines = r.cutToTail(append(previous.lines, log.lines...))

	// One run is enough for the container to count as read.
	if previous.err == nil {
		log.err = nil
	}
}

// findCoverage returns the periods that the container's previous and present log cover, and the first lines of each.
func (r *reader) findCoverage(ctx context.Context, s stream) (covered []period, openings []Line) {
	present := r.readOpening(ctx, s)

	if s.previousEnd.After(r.asked.from) {
		s.previous = true
		openings = r.readOpening(ctx, s)
	}

	if len(openings) > 0 {
		covered = append(covered, period{from: openings[0].At, to: s.previousEnd})
	}

	if len(present) == 0 {
		return covered, openings
	}

	// Nothing is logged between two runs, so only a rotated log leaves a gap after the previous one.
	from := present[0].At
	if s.previous && from.Before(s.startedAt.Add(firstLineDelay)) {
		from = s.previousEnd
	}

	return append(covered, period{from: from}), append(openings, present...)
}

// readOpening returns the first lines that the kubelet still has of one run. A log that cannot be read has none, and
// so covers no time.
func (r *reader) readOpening(ctx context.Context, s stream) []Line {
	opts := &corev1.PodLogOptions{
		Container: s.container, Previous: s.previous, Timestamps: true, LimitBytes: new(int64(openingBytes)),
	}

	var lines []Line
	_ = r.readLines(ctx, s, opts, func(line Line, _ bool) bool {
		if !line.At.IsZero() {
			lines = append(lines, line)
		}

		return true
	})

	return lines
}

// fillsTail reports whether there are as many lines as --tail asks for.
func (r *reader) fillsTail(lines []Line) bool {
	return r.options.Tail >= 0 && int64(len(lines)) >= r.options.Tail
}

// cutToTail returns the lines that --tail leaves.
func (r *reader) cutToTail(lines []Line) []Line {
	if !r.fillsTail(lines) {
		return lines
	}

	return lines[int64(len(lines))-r.options.Tail:]
}

// neededPeriod returns the part of the asked period in which a further line would be shown beside these.
func (r *reader) neededPeriod(lines []Line) period {
	if len(lines) > 0 && r.fillsTail(lines) {
		return r.asked.since(lines[0].At)
	}

	return r.asked
}

// addNote records that lines of a period are missing. A period below a second is within the clocks' precision.
func (l *containerLog) addNote(subject string, missing period, reason error) {
	if !missing.endsBy(missing.from.Add(time.Second)) {
		l.notes = append(l.notes, fmt.Sprintf("%s %s: %v", subject, missing, reason))
	}
}
