package logs

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
)

// With --follow, reopenDelay is the pause before a log that has ended is opened again, and findStreamsInterval is the
// time between two searches for new pods.
const (
	reopenDelay         = time.Second
	findStreamsInterval = 5 * time.Second
)

// reader reads streams and filters their lines.
type reader struct {
	options   *Options
	client    kubernetes.Interface
	namespace string
	replicas  []string
	// asked is the period whose lines are shown.
	asked period
	// volumeAccess reads the password of sa when it is first needed.
	volumeAccess func() (volumeAccess, error)
}

// logOptions returns the API server's options for reading a container's log. resumeAfter is the time of the last line
// that was already read, or zero for the first read.
func (r *reader) logOptions(s stream, resumeAfter time.Time) *corev1.PodLogOptions {
	opts := &corev1.PodLogOptions{Container: s.container, Timestamps: true, Previous: s.previous}
	if from := r.asked.since(resumeAfter).from; !from.IsZero() {
		opts.SinceTime = new(metav1.NewTime(from.Truncate(time.Second)))
	}

	return opts
}

// readLines calls handleLine for each line of a container's log, until the log ends or handleLine returns false.
// isShown says whether the line passes the filters.
func (r *reader) readLines(
	ctx context.Context,
	s stream,
	opts *corev1.PodLogOptions,
	handleLine func(line Line, isShown bool) bool,
) error {
	body, err := r.client.CoreV1().Pods(s.namespace).GetLogs(s.pod, opts).Stream(ctx)
	if err != nil {
		return fmt.Errorf("%s: %w", s.source, err)
	}

	defer func() { _ = body.Close() }()

	buffered := bufio.NewReaderSize(body, 64<<10)
	var levels classifier
	for {
		raw, err := buffered.ReadString('\n')
		if raw != "" {
			line := levels.assignLevel(Parse(s.source, raw))
			if !handleLine(line, r.passesFilters(s, line, raw)) {
				return nil
			}
		}

		if err != nil {
			if errors.Is(err, io.EOF) || errors.Is(ctx.Err(), context.Canceled) {
				return nil
			}

			return fmt.Errorf("%s: %w", s.source, err)
		}
	}
}

// passesFilters reports whether a log line is to be shown. It applies the asked period, --errorlog and --level,
// and drops the operator's lines about other resources.
func (r *reader) passesFilters(s stream, line Line, rawLine string) bool {
	switch {
	case !line.At.IsZero() && !r.asked.contains(line.At):
		return false
	case s.isOperator && !IsAboutResource(rawLine, r.namespace, r.options.Name, r.replicas...):
		return false
	case r.options.ErrorLog && !line.Server:
		return false
	}

	return IsAtLeastLevel(line, r.options.Level)
}

// isLogMissing reports whether err only means that a container has no log yet, or no longer has one.
func isLogMissing(err error) bool { return apierrors.IsNotFound(err) || apierrors.IsBadRequest(err) }

// printExisting prints the existing lines of all streams in time order, and then what is missing. It returns the time
// of the newest line of each stream.
func (o *Options) printExisting(
	ctx context.Context,
	logReader *reader,
	streams []stream,
	out *printer,
) (map[string]time.Time, error) {
	logs := make([]containerLog, len(streams))

	var wg sync.WaitGroup
	for i, s := range streams {
		wg.Go(func() { logs[i] = logReader.readExisting(ctx, s) })
	}

	wg.Wait()

	newest := map[string]time.Time{}
	var lines []Line
	var notes []string
	var errs []error

	for i, log := range logs {
		newest[streams[i].uniqueKey()] = log.newest
		lines = append(lines, log.lines...)
		notes = append(notes, log.notes...)
		errs = append(errs, log.err)
	}

	slices.SortStableFunc(lines, compareTimes)

	for _, l := range lines {
		out.printLine(l)
	}

	for _, note := range notes {
		fmt.Fprintf(o.Streams.ErrOut, "Not available  %s\n", note)
	}

	if o.Previous {
		o.explainMissingPreviousRun(streams, errs)
	}

	if err := o.reportReadErrors(errs); err != nil {
		return nil, err
	}

	return newest, nil
}

// explainMissingPreviousRun says where to look if no SQL Server container has a previous run, as after the operator has
// replaced a crashed pod. errs has the result of reading each stream.
func (o *Options) explainMissingPreviousRun(streams []stream, errs []error) {
	for i, s := range streams {
		if s.container == v1alpha1.ContainerName && !isLogMissing(errs[i]) {
			return
		}
	}

	program := o.Factory.Program()
	fmt.Fprintf(o.Streams.ErrOut,
		"A new pod has no previous run. If a crashed pod was replaced, %s shows the cause, "+
			"and %s includes SQL Server's earlier error logs\n",
		program.Command("events", o.Name), program.Command("logs", o.Name))
}

// reportReadErrors warns of the logs that could not be read. errs has one element for each log, nil for a success. It
// returns an error only if all logs failed and --follow is off.
func (o *Options) reportReadErrors(errs []error) error {
	failed := 0
	var forbidden error
	for _, err := range errs {
		if err == nil {
			continue
		}

		failed++

		if apierrors.IsForbidden(err) {
			forbidden = err
		}

		// A container without a log is normal, unless the user has asked for a particular one.
		if !isLogMissing(err) || o.Previous || o.Agent {
			fmt.Fprintf(o.Streams.ErrOut, "Not available  %v\n", err)
		}
	}

	switch {
	case failed < len(errs) || o.Follow:
		return nil
	case forbidden != nil && o.Agent:
		return exit.With(exit.Forbidden, "ask an administrator for: get secrets, create pods/portforward", forbidden)
	case forbidden != nil:
		return exit.With(exit.Forbidden, "ask an administrator for: get pods/log", forbidden)
	}

	return exit.Errorf(exit.Unexpected, o.Factory.Program().Command("events", o.Name)+" may show why",
		"no logs available")
}

// followStreams implements --follow. It prints the existing lines in time order, and then follows each log in a
// goroutine until ctx ends. It calls findStreams regularly, to follow new pods and to stop following deleted ones.
func (o *Options) followStreams(
	ctx context.Context,
	logReader *reader,
	streams []stream,
	out *printer,
	findStreams func(context.Context) ([]stream, error),
) error {
	lastLineAt, err := o.printExisting(ctx, logReader, streams, out)
	if err != nil {
		return err
	}

	var wg sync.WaitGroup
	defer wg.Wait()
	cancelByStream := map[string]context.CancelFunc{}

	startFollowing := func(s stream) {
		after := lastLineAt[s.uniqueKey()]
		streamCtx, cancel := context.WithCancel(ctx)
		cancelByStream[s.uniqueKey()] = cancel
		wg.Go(func() { o.followStream(streamCtx, logReader, s, after, out) })
	}
	for _, s := range streams {
		startFollowing(s)
	}

	ticker := o.Factory.Clock().NewTicker(findStreamsInterval)
	defer ticker.Stop()

	for {
		select {
		case <-ctx.Done():
			for _, cancel := range cancelByStream {
				cancel()
			}

			return nil // Ctrl-C is the normal way to stop.
		case <-ticker.C():
		}

		current, err := findStreams(ctx)
		if err != nil {
			continue // Keep following the known streams.
		}

		stillExists := map[string]bool{}
		for _, s := range current {
			stillExists[s.uniqueKey()] = true
			if cancelByStream[s.uniqueKey()] == nil {
				lastLineAt[s.uniqueKey()] = time.Unix(0, 1) // Every line of a new pod is new, regardless of --tail.
				startFollowing(s)
			}
		}

		for key, cancel := range cancelByStream {
			if !stillExists[key] {
				cancel()
				delete(cancelByStream, key)
			}
		}
	}
}

// followStream prints the lines of one container that are newer than lastLineAt, until ctx ends. It reopens the log
// whenever that ends, for example after a restart. The same error is not printed twice in a row.
func (o *Options) followStream(ctx context.Context, logReader *reader, s stream, lastLineAt time.Time, out *printer) {
	lastError := ""
	for {
		resumeAfter := lastLineAt
		opts := logReader.logOptions(s, resumeAfter)
		opts.Follow = true

		err := logReader.readLines(ctx, s, opts, func(line Line, isShown bool) bool {
			if line.At.After(lastLineAt) {
				lastLineAt = line.At
			}

			if isNew := resumeAfter.IsZero() || line.At.After(resumeAfter); isNew && isShown {
				out.printLine(line)
			}

			return true
		})
		if ctx.Err() != nil {
			return
		}

		if err != nil && !isLogMissing(err) && err.Error() != lastError {
			lastError = err.Error()
			fmt.Fprintf(o.Streams.ErrOut, "Not available  %v\n", err)
		}

		select {
		case <-ctx.Done():
			return
		case <-o.Factory.Clock().After(reopenDelay):
		}
	}
}

// printer writes whole lines, one at a time, with a color for each source.
type printer struct {
	mu          sync.Mutex
	options     *Options
	sourceWidth int
	colors      map[string]iostreams.Style
}

// newPrinter returns a printer whose first column fits the longest source name. It assigns the colors in the order of
// the streams.
func newPrinter(o *Options, streams []stream) *printer {
	p := &printer{options: o, colors: map[string]iostreams.Style{}}
	for _, s := range streams {
		p.sourceWidth = max(p.sourceWidth, len(s.source))
		p.assignColor(s.source)
	}

	return p
}

// printLine prints one log line with its time and source. Errors are red, and warnings yellow. It is safe for
// concurrent use.
func (p *printer) printLine(line Line) {
	p.mu.Lock()
	defer p.mu.Unlock()
	useColor := p.options.Streams.ColorOut()

	timestamp := ""
	text := iostreams.EscapeLine(line.Text)
	if p.options.Timestamps && !line.At.IsZero() {
		timestamp = iostreams.Paint(useColor, iostreams.StyleDim, line.At.UTC().Format("2006-01-02T15:04:05.000Z")) +
			"  "
		if line.Server {
			text = withoutServerTimestamp(text)
		}
	}

	switch severityRank(line.Level) {
	case rankError:
		text = iostreams.Paint(useColor, iostreams.StyleRed, text)
	case rankWarning:
		text = iostreams.Paint(useColor, iostreams.StyleYellow, text)
	}

	fmt.Fprintf(p.options.Streams.Out, "%s%s  %s\n", timestamp,
		iostreams.Paint(useColor, p.assignColor(line.Source), fmt.Sprintf("%-*s", p.sourceWidth, line.Source)), text)
}

// assignColor returns the color of a log source, such as a replica. A source that has none yet gets the next of five
// colors, and keeps it. The operator is bold instead.
func (p *printer) assignColor(source string) iostreams.Style {
	if source == "operator" {
		return iostreams.StyleBold
	}

	palette := []iostreams.Style{
		iostreams.StyleCyan, iostreams.StyleMagenta, iostreams.StyleBlue, iostreams.StyleGreen, iostreams.StyleYellow,
	}
	if _, ok := p.colors[source]; !ok {
		p.colors[source] = palette[len(p.colors)%len(palette)]
	}

	return p.colors[source]
}
