package logs

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
)

// Pauses of a follower: before a log that ended is opened again, and between looks for
// new pods.
const (
	reopenDelay         = time.Second
	findStreamsInterval = 5 * time.Second
)

// reader gives the lines of streams that pass the filters.
type reader struct {
	options     *Options
	client       kubernetes.Interface
	namespace    string
	replicas     []string
	errorPattern *regexp.Regexp
}

func (r *reader) logOptions(s stream, follow bool, after time.Time) *corev1.PodLogOptions {
	opts := &corev1.PodLogOptions{
		Container:  s.container,
		Follow:     follow,
		Timestamps: true,
		Previous:   r.options.Previous && !s.isOperator,
	}
	switch {
	case !after.IsZero():
		t := metav1.NewTime(after.Truncate(time.Second))
		opts.SinceTime = &t
	default:
		if r.options.Since > 0 {
			sec := int64(max(r.options.Since/time.Second, 1))
			opts.SinceSeconds = &sec
		}

		if r.options.Tail >= 0 {
			tail := r.options.Tail
			opts.TailLines = &tail
		}
	}

	return opts
}

// readLines gives every line after the instant until the log ends.
func (r *reader) readLines(ctx context.Context, s stream, follow bool, after time.Time, each func(Line)) error {
	body, err := r.client.CoreV1().Pods(s.namespace).GetLogs(s.pod, r.logOptions(s, follow, after)).Stream(ctx)
	if err != nil {
		return fmt.Errorf("%s: %w", s.source, err)
	}

	defer func() { _ = body.Close() }()

	br := bufio.NewReaderSize(body, 64<<10)
	var c classifier
	for {
		raw, err := br.ReadString('\n')
		if raw != "" {
			if l := c.assignLevel(Parse(s.source, raw), r.errorPattern); r.passesFilters(s, l, raw) &&
				(after.IsZero() || l.At.After(after)) {
				each(l)
			}
		}

		if err != nil {
			if errors.Is(err, io.EOF) || ctx.Err() != nil {
				return nil
			}

			return fmt.Errorf("%s: %w", s.source, err)
		}
	}
}

func (r *reader) passesFilters(s stream, l Line, raw string) bool {
	switch {
	case s.isOperator && !Concerns(raw, r.namespace, r.options.Name, r.replicas...):
		return false
	case r.options.ErrorLog && !l.Server:
		return false
	}

	return Keep(l, r.options.Level)
}

// isLogMissing tells an error that only means that there is no log yet, or none any more.
func isLogMissing(err error) bool { return apierrors.IsNotFound(err) || apierrors.IsBadRequest(err) }

// printExisting merges what is there in time order, and gives the time of each stream's newest
// line. A stream that cannot be read costs one line.
func (o *Options) printExisting(ctx context.Context, r *reader, streams []stream, p *printer) (map[string]time.Time, error) {
	all := make([][]Line, len(streams))

	errs := make([]error, len(streams))
	var wg sync.WaitGroup
	for i, s := range streams {
		wg.Go(func() { errs[i] = r.readLines(ctx, s, false, time.Time{}, func(l Line) { all[i] = append(all[i], l) }) })
	}

	wg.Wait()

	newest := map[string]time.Time{}
	for i, s := range streams {
		if n := len(all[i]); n > 0 {
			newest[s.uniqueKey()] = all[i][n-1].At
		}
	}

	lines := slices.Concat(all...)
	slices.SortStableFunc(lines, func(a, b Line) int { return a.At.Compare(b.At) })

	for _, l := range lines {
		p.printLine(l)
	}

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

		if !isLogMissing(err) || o.Previous {
			fmt.Fprintf(o.Streams.ErrOut, "Not available  %v\n", err)
		}
	}

	switch {
	case failed < len(streams) || o.Follow:
		return newest, nil
	case forbidden != nil:
		return nil, exit.With(exit.Forbidden, "ask an administrator for: get pods/log", forbidden)
	}

	return nil, exit.Errorf(exit.Unexpected, o.Factory.Program().Command("events", o.Name)+" may show why",
		"no logs available")
}

// followStreams prints what is there in time order, then everything new: of these containers, of
// their next runs, and of pods that come later.
func (o *Options) followStreams(
	ctx context.Context,
	r *reader,
	streams []stream,
	p *printer,
	find func(context.Context) ([]stream, error),
) error {
	newest, err := o.printExisting(ctx, r, streams, p)
	if err != nil {
		return err
	}

	var wg sync.WaitGroup
	defer wg.Wait()
	running := map[string]context.CancelFunc{}

	start := func(s stream) {
		after := newest[s.uniqueKey()]
		sctx, cancel := context.WithCancel(ctx)
		running[s.uniqueKey()] = cancel
		wg.Go(func() { o.followStream(sctx, r, s, after, p) })
	}
	for _, s := range streams {
		start(s)
	}

	ticker := o.Factory.Clock().NewTicker(findStreamsInterval)
	defer ticker.Stop()

	for {
		select {
		case <-ctx.Done():
			for _, cancel := range running {
				cancel()
			}

			return nil // Ctrl-C is how a person ends it
		case <-ticker.C():
		}

		again, err := find(ctx)
		if err != nil {
			continue // the streams go on as they are
		}

		now := map[string]bool{}
		for _, s := range again {
			now[s.uniqueKey()] = true
			if running[s.uniqueKey()] == nil {
				newest[s.uniqueKey()] = time.Unix(0, 1) // of a pod that came later every line is new
				start(s)
			}
		}

		for key, cancel := range running {
			if !now[key] {
				cancel()
				delete(running, key)
			}
		}
	}
}

// followStream follows one container through its runs.
func (o *Options) followStream(ctx context.Context, r *reader, s stream, after time.Time, p *printer) {
	told := ""
	for {
		err := r.readLines(ctx, s, true, after, func(l Line) {
			if l.At.After(after) {
				after = l.At
			}

			p.printLine(l)
		})
		if ctx.Err() != nil {
			return
		}

		if err != nil && !isLogMissing(err) && err.Error() != told {
			told = err.Error()
			fmt.Fprintf(o.Streams.ErrOut, "Not available  %v\n", err)
		}

		select {
		case <-ctx.Done():
			return
		case <-o.Factory.Clock().After(reopenDelay):
		}
	}
}

// printer writes whole lines, one at a time, each source in its own colour.
type printer struct {
	mu          sync.Mutex
	options     *Options
	sourceWidth int
	colors      map[string]iostreams.Style
}

func newPrinter(o *Options, streams []stream) *printer {
	p := &printer{options: o, colors: map[string]iostreams.Style{}}
	for _, s := range streams {
		p.sourceWidth = max(p.sourceWidth, len(s.source))
		p.colorOf(s.source)
	}

	return p
}

func (p *printer) printLine(l Line) {
	p.mu.Lock()
	defer p.mu.Unlock()
	on := p.options.Streams.ColorOut()

	stamp := ""
	text := iostreams.EscapeLine(l.Text)
	if p.options.Timestamps && !l.At.IsZero() {
		stamp = iostreams.Paint(on, iostreams.StyleDim, l.At.UTC().Format("2006-01-02T15:04:05.000Z")) + "  "
		if l.Server {
			text = withoutTime(text)
		}
	}

	switch severityRank(l.Level) {
	case 3:
		text = iostreams.Paint(on, iostreams.StyleRed, text)
	case 2:
		text = iostreams.Paint(on, iostreams.StyleYellow, text)
	}

	fmt.Fprintf(p.options.Streams.Out, "%s%s  %s\n", stamp,
		iostreams.Paint(on, p.colorOf(l.Source), fmt.Sprintf("%-*s", p.sourceWidth, l.Source)), text)
}

// colorOf of a source: the first ones have five different ones; the operator is not coloured.
func (p *printer) colorOf(source string) iostreams.Style {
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
