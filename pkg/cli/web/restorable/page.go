// Package restorable is the dashboard's page Backups: the times to which each database can be restored, and the command
// that restores it to one of them. An instance manager reads the store, so the page needs no credentials for it.
package restorable

import (
	"context"
	_ "embed" // for the style and the script
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

var (
	//go:embed page.css
	style string
	//go:embed page.js
	script string
)

// A request for the timeline can make an instance manager list its whole archive, and stores charge for
// that. So the page asks again after listingPause only if the backups have changed or the last request
// has failed, and otherwise after listingAge.
const (
	listingPause = 15 * time.Second
	listingAge   = 5 * time.Minute
	// listingShare keeps the listings of a large archive to one part in so many of the time.
	listingShare = 10
	// listingWait is how long a look waits for the answer. A later one is shown by the next look.
	listingWait = time.Second
)

// Page returns the page.
func Page(c *status.Collector) web.Page {
	return web.Page{
		Slug:   "backups",
		Title:  "Backups",
		Every:  5 * time.Second,
		Style:  style,
		Script: script,
		Open: func(ctx context.Context, t web.Target) web.Look {
			r := &reader{pageCtx: ctx, collector: t.Collector(c), target: t}
			return r.readView
		},
	}
}

// listing is the last timeline of an archive, and why no newer one could be read.
type listing struct {
	backup.Listing
	// at is when the timeline arrived, or zero if none has.
	at  time.Time
	err error
	// earlier names the archives to which the server no longer writes, newest first, and earlierCommand
	// lists the first.
	earlier        []string
	earlierCommand string
}

// reader keeps the listing from one look to the next.
type reader struct {
	// pageCtx ends when no tab shows the page.
	pageCtx   context.Context
	collector *status.Collector
	target    web.Target

	listing listing
	// askedAt is when the last request began, and askedFor describes the backups then. answer is nil
	// unless it is underway.
	askedAt  time.Time
	askedFor string
	answer   chan listing
}

func (r *reader) readView(ctx context.Context) (web.View, error) {
	seen, err := r.collector.Look(ctx, r.target.Name)
	if err != nil {
		return web.View{}, err
	}

	var b status.Backups

	var contained ag.Contained
	var unseen []status.Unseen
	if g := seen.Group; g != nil {
		b, contained, unseen = g.Backups, ag.ContainedIf(g.Contained, g.Group), g.Errors
	} else {
		b = seen.Instance.Backups
	}

	if b.Mode == v1alpha1.BackupManaged {
		r.refreshListing(ctx, b, unseen)
	}

	l := r.listing
	l.Databases = slices.DeleteFunc(slices.Clone(l.Databases), func(d backup.DatabaseTimeline) bool {
		return archive.Database{Name: d.Name}.System() || contained.System(d.Name) // restore refuses them
	})

	return renderView(b, l, r.target, r.collector.Source.Clock().Now)
}

func (r *reader) refreshListing(ctx context.Context, b status.Backups, unseen []status.Unseen) {
	clock := r.collector.Source.Clock()
	state := fmt.Sprint(b.Archive, b.State, b.Databases, b.Waiting, b.From, b.Until, b.LastFull)

	age := clock.Since(r.askedAt)
	took := max(0, r.listing.at.Sub(r.askedAt))
	if r.answer == nil &&
		age >= listingShare*took &&
		(age >= listingAge || (age >= listingPause && (state != r.askedFor || r.listing.err != nil))) {
		answer := make(chan listing, 1)
		r.askedAt = clock.Now()
		r.askedFor = state
		r.answer = answer
		go func() { answer <- r.fetchListing(unseen) }()
	}

	if r.answer == nil {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, listingWait)
	defer cancel()

	select {
	case l := <-r.answer:
		if l.err != nil && r.listing.Archive == b.Archive {
			l.Timeline = r.listing.Timeline
			l.at = r.listing.at
		}

		r.listing = l
		r.answer = nil
	case <-ctx.Done():
	}
}

func (r *reader) fetchListing(unseen []status.Unseen) (l listing) {
	ctx, cancel := context.WithTimeout(r.pageCtx, listingAge)
	defer cancel()

	server, err := backups.Read(ctx, r.collector, r.target.Name)
	if err != nil {
		return listing{err: err}
	}

	if store := server.Spec.Backup.Effective().Store; store != nil && len(server.Status.EarlierArchives) > 0 {
		l.earlier = server.Status.EarlierArchives
		l.earlierCommand = backups.ListCommand(r.target.Self, store, l.earlier[0])
	}

	server.Pods = respondingFirst(server.Pods, unseen)

	l.Listing, l.err = server.Timeline(ctx, r.collector.Managers, r.target.Self, "")
	if l.err == nil {
		l.at = r.collector.Source.Clock().Now()
	}

	return l
}

// respondingFirst moves the pods whose instance manager has just failed to the end. A request to a dead
// node takes minutes.
func respondingFirst(pods []string, unseen []status.Unseen) []string {
	var responding, failed []string
	for _, pod := range pods {
		if slices.ContainsFunc(unseen, func(u status.Unseen) bool { return u.Source == "manager/"+pod }) {
			failed = append(failed, pod)
		} else {
			responding = append(responding, pod)
		}
	}

	return append(responding, failed...)
}
