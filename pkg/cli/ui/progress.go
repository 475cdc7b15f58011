package ui

import (
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/briandowns/spinner"
	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Progress shows the steps of a command on standard error: a spinner on a terminal, and one timestamped line for each
// step elsewhere. The caller must call Stop to remove the spinner.
type Progress struct {
	streams *iostreams.IOStreams
	clock   clock.PassiveClock
	quiet   bool

	mu       sync.Mutex
	spin     *spinner.Spinner
	lastText string
	// currentStep is what the spinner shows; it is read by the spinner's own goroutine.
	currentStep atomic.Pointer[step]
}

const (
	// brailleSpinner and asciiSpinner are indexes of spinner.CharSets.
	brailleSpinner = 14
	asciiSpinner   = 9

	spinnerInterval = 120 * time.Millisecond
)

type step struct {
	text  string
	since time.Time
}

// NewProgress creates a Progress. A quiet one prints only warnings and failures.
func NewProgress(s *iostreams.IOStreams, c clock.PassiveClock, quiet bool) *Progress {
	return &Progress{streams: s, clock: c, quiet: quiet}
}

// Step shows the current step. The same text again prints nothing.
func (r *Progress) Step(format string, args ...any) {
	text := iostreams.EscapeText(fmt.Sprintf(format, args...))
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.quiet || text == r.lastText {
		return
	}

	r.lastText = text
	if !r.streams.StderrTTY {
		r.printLine(iostreams.MarkRunning, iostreams.StyleNone, text)
		return
	}

	r.currentStep.Store(&step{text: text, since: r.clock.Now()})

	if r.spin != nil {
		return
	}

	frames := spinner.CharSets[brailleSpinner]
	if r.streams.ASCII {
		frames = spinner.CharSets[asciiSpinner]
	}

	r.spin = spinner.New(frames, spinnerInterval, r.spinnerOutput())
	r.spin.PreUpdate = func(s *spinner.Spinner) {
		if current := r.currentStep.Load(); current != nil {
			s.Suffix = " " + current.text + formatElapsed(r.clock.Since(current.since))
		}
	}
	r.spin.Suffix = " " + text
	r.spin.Start()
}

// spinnerOutput directs the spinner to standard error. A file needs WithWriterFile: with WithWriter the spinner checks
// whether standard output is a terminal, and stays hidden if that is piped.
func (r *Progress) spinnerOutput() spinner.Option {
	w := iostreams.Verbatim(r.streams.ErrOut) // the spinner moves the cursor
	if f, ok := w.(*os.File); ok {
		return spinner.WithWriterFile(f)
	}

	return spinner.WithWriter(w)
}

// formatElapsed formats the duration of a step. It returns "" for less than two seconds.
func formatElapsed(d time.Duration) string {
	if d < 2*time.Second {
		return ""
	}

	return "  " + humanize.Age(d.Truncate(time.Second))
}

// Done ends the present step with a check mark.
func (r *Progress) Done(format string, args ...any) {
	r.endStep(iostreams.MarkOK, iostreams.StyleGreen, format, args...)
}

// Warn prints a warning. It removes the spinner until the next Step.
func (r *Progress) Warn(format string, args ...any) {
	r.endStep(iostreams.MarkWarn, iostreams.StyleYellow, format, args...)
}

// Fail ends the present step with a cross.
func (r *Progress) Fail(format string, args ...any) {
	r.endStep(iostreams.MarkBad, iostreams.StyleRed, format, args...)
}

// Stop removes the spinner.
func (r *Progress) Stop() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stopLocked()
}

func (r *Progress) stopLocked() {
	if r.spin != nil {
		r.spin.Stop()
		r.spin = nil
	}

	r.lastText = ""
}

// endStep removes the spinner and prints a line with the mark. A quiet Progress omits the lines that report success.
func (r *Progress) endStep(mark iostreams.Mark, style iostreams.Style, format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stopLocked()

	if r.quiet && mark == iostreams.MarkOK {
		return
	}

	r.printLine(mark, style, iostreams.EscapeText(fmt.Sprintf(format, args...)))
}

// printLine writes one line, with a timestamp if standard error is not a terminal.
func (r *Progress) printLine(mark iostreams.Mark, style iostreams.Style, text string) {
	stamp := ""
	if !r.streams.StderrTTY {
		stamp = humanize.RFC3339(r.clock.Now()) + " "
	}

	fmt.Fprintf(
		r.streams.ErrOut, "%s%s %s\n", stamp, iostreams.Paint(r.streams.ColorErr(), style, r.streams.Mark(mark)), text,
	)
}
