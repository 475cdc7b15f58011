package web

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"
)

const (
	// lookGracePeriod is how long a look may take before tabs call their picture out of date. It covers an instance
	// manager that does not respond.
	lookGracePeriod = 5 * time.Second
	// writeTimeout ends the stream of a tab that does not read.
	writeTimeout = 30 * time.Second
)

// freshness is the data of the event "state", which follows every look. A tab counts from it by its own clock, so it
// notices a look that hangs.
type freshness struct {
	// Age is the age of the picture, and null if there is none. Beyond Limit it is out of date. Both are
	// in milliseconds.
	Age     *int64 `json:"age"`
	Limit   int64  `json:"limit"`
	Trouble string `json:"trouble"`
}

// streamFrames sends a page's updates to one browser tab as server-sent events, until ctx ends. The event "page" has
// the HTML, and is sent only if that has changed. The event "state" tells how old the HTML is. A slow tab skips
// updates, so nothing queues up.
func streamFrames(ctx context.Context, w http.ResponseWriter, pageFeed *feed, interval time.Duration) {
	w.Header().Set("Content-Type", "text/event-stream")

	control := http.NewResponseController(w)
	var sent picture
	for {
		current := pageFeed.currentFrame()
		// without support for it, the write only lacks a deadline
		_ = control.SetWriteDeadline(wallClockNow().Add(writeTimeout))

		if current.picture != sent {
			sent = current.picture
			writeEvent(w, "page", sent)
		}

		state := freshness{Limit: (interval + lookGracePeriod).Milliseconds(), Trouble: current.failure}
		if !current.renderedAt.IsZero() {
			state.Age = new(wallClockNow().Sub(current.renderedAt).Milliseconds())
		}

		writeEvent(w, "state", state)

		if control.Flush() != nil {
			return
		}

		select {
		case <-ctx.Done():
			return
		case <-current.replaced:
		}
	}
}

// writeEvent writes one server-sent event. JSON has no line break, so no text can end the event early.
func writeEvent[T picture | freshness](w io.Writer, name string, data T) {
	fmt.Fprintf(w, "event: %s\ndata: ", name)
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	_ = e.Encode(data) // the next Flush reports a failed write
	fmt.Fprint(w, "\n")
}
