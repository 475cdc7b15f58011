package web

import (
	"context"
	"errors"
	"html/template"
	"net"
	"net/url"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
)

const (
	// lookTimeout limits one call of a Look.
	lookTimeout = 20 * time.Second
	// feedGracePeriod is how long a feed outlives its last tab. It bridges a reload, and the time between a
	// document and its stream.
	feedGracePeriod = 5 * time.Second
)

// picture is what a tab shows. It is the data of the event "page".
type picture struct {
	HTML    template.HTML `json:"html"`
	Summary string        `json:"summary"`
}

// frame is the state of a feed after a look.
type frame struct {
	// picture and seen are from the last look that succeeded. Both are zero before the first.
	picture
	renderedAt time.Time
	// answer belongs to picture. It may be nil.
	answer answer
	// failure is why the last look failed, or "".
	failure string
	// next is closed when there is a newer frame.
	next chan struct{}
}

// feed produces the frames of one address for all of its tabs.
type feed struct {
	mu    sync.Mutex
	frame frame

	// The remaining fields belong to the mutex of feeds.
	tabs      int
	idleTimer *time.Timer
	stop      context.CancelFunc
}

func (f *feed) currentFrame() frame {
	f.mu.Lock()
	defer f.mu.Unlock()

	return f.frame
}

func (f *feed) pollPage(ctx context.Context, p Page, t Target) {
	look := p.Open(ctx, t)
	for {
		got, answer, err := renderOnce(ctx, look)
		if ctx.Err() != nil {
			return
		}

		f.publishFrame(got, answer, err)

		select {
		case <-ctx.Done():
			return
		case <-clock.RealClock{}.After(p.Every):
		}
	}
}

func renderOnce(ctx context.Context, look Look) (picture, answer, error) {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()

	v, err := look(ctx)
	if err != nil {
		return picture{}, nil, err
	}

	html, err := v.HTML()

	return picture{HTML: html, Summary: v.Summary}, v.Answer, err
}

func (f *feed) publishFrame(p picture, a answer, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()

	if err != nil {
		f.frame.failure = describeFailure(err)
	} else {
		f.frame.picture, f.frame.answer, f.frame.renderedAt, f.frame.failure = p, a, wallClockNow(), ""
	}

	close(f.frame.next)
	f.frame.next = make(chan struct{})
}

// wallClockNow has no monotonic reading, because that clock stands still while a laptop sleeps.
func wallClockNow() time.Time { return clock.RealClock{}.Now().Round(0) }

// describeFailure says why a look failed, and what to do.
func describeFailure(err error) string {
	const silent = "The API server is not responding, and the dashboard keeps trying: "
	var coded *exit.Error

	var request *url.Error
	var network net.Error
	switch {
	case apierrors.IsUnauthorized(err):
		return "The API server refuses your credentials, which may have expired. Log in again. " +
			"If that changes your kubeconfig, restart the dashboard."
	case errors.As(err, &coded) && coded.Hint != "":
		return status.Brief(err) + " (hint: " + coded.Hint + ")"
	case errors.As(err, &request): // without its long address
		return silent + status.Brief(request.Err)
	case errors.As(err, &network):
		return silent + status.Brief(network)
	}

	return status.Brief(err)
}

// feeds has a feed for each address that a tab shows.
type feeds struct {
	mu     sync.Mutex
	byPath map[string]*feed
}

// joinFeed returns the feed of a page, and starts it for the first tab. The tab must call leave. The feed
// also ends with ctx.
func (fs *feeds) joinFeed(ctx context.Context, p Page, t Target) (f *feed, leave func()) {
	fs.mu.Lock()
	defer fs.mu.Unlock()

	path := t.Path(p.Slug)
	f = fs.byPath[path]
	if f == nil {
		ctx, stop := context.WithCancel(ctx)
		f = &feed{frame: frame{next: make(chan struct{})}, stop: stop}
		fs.byPath[path] = f
		go f.pollPage(ctx, p, t)
	}

	f.tabs++

	return f, func() {
		fs.mu.Lock()
		defer fs.mu.Unlock()

		f.tabs--
		if f.idleTimer != nil {
			f.idleTimer.Stop()
		}

		f.idleTimer = time.AfterFunc(feedGracePeriod, func() { fs.stopIfUnused(path, f) })
	}
}

func (fs *feeds) stopIfUnused(path string, f *feed) {
	fs.mu.Lock()
	defer fs.mu.Unlock()

	if f.tabs == 0 && fs.byPath[path] == f {
		f.stop()
		delete(fs.byPath, path)
	}
}
