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

	var backupStatus status.Backups

	var contained ag.Contained
	var unseen []status.ReadError
	if group := seen.Group; group != nil {
		backupStatus = group.Backups
		contained = ag.ContainedIf(group.Contained, group.Group)
		unseen = group.Errors
	} else {
		backupStatus = seen.Instance.Backups
	}

	if backupStatus.Mode == v1alpha1.BackupManaged {
		r.refreshListing(ctx, backupStatus, unseen)
	}

	shown := r.listing
	shown.Databases = slices.DeleteFunc(slices.Clone(shown.Databases), func(d backup.DatabaseTimeline) bool {
		return archive.Database{Name: d.Name}.IsSystem() || contained.System(d.Name) // restore refuses them
	})

	return renderView(backupStatus, shown, r.target, r.collector.Source.Clock().Now)
}

// refreshListing starts a request for the timeline if one is due, and waits briefly for the one that is underway.
func (r *reader) refreshListing(ctx context.Context, backupStatus status.Backups, unseen []status.ReadError) {
	clock := r.collector.Source.Clock()
	state := fmt.Sprint(backupStatus.Archive, backupStatus.State, backupStatus.Databases, backupStatus.Waiting,
		backupStatus.From, backupStatus.Until, backupStatus.LastFull)

	age := clock.Since(r.askedAt)
	took := max(0, r.listing.at.Sub(r.askedAt))
	changedOrFailed := state != r.askedFor || r.listing.err != nil
	due := age >= listingAge || (age >= listingPause && changedOrFailed)
	withinShare := age >= listingShare*took

	if r.answer == nil && withinShare && due {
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
	case fetched := <-r.answer:
		// After a failure the page keeps the last timeline of the same archive.
		if fetched.err != nil && r.listing.Archive == backupStatus.Archive {
			fetched.Timeline = r.listing.Timeline
			fetched.at = r.listing.at
		}

		r.listing = fetched
		r.answer = nil
	case <-ctx.Done():
	}
}

func (r *reader) fetchListing(unseen []status.ReadError) (fetched listing) {
	ctx, cancel := context.WithTimeout(r.pageCtx, listingAge)
	defer cancel()

	server, err := backups.Read(ctx, r.collector, r.target.Name)
	if err != nil {
		return listing{err: err}
	}

	if store := server.Spec.Backup.Effective().Store; store != nil && len(server.Status.EarlierArchives) > 0 {
		fetched.earlier = server.Status.EarlierArchives
		fetched.earlierCommand = backups.ListCommand(r.target.Self, store, fetched.earlier[0])
	}

	server.Pods = respondingFirst(server.Pods, unseen)

	fetched.Listing, fetched.err = server.Timeline(ctx, r.collector.Managers, r.target.Self, "")
	if fetched.err == nil {
		fetched.at = r.collector.Source.Clock().Now()
	}

	return fetched
}

// respondingFirst moves the pods whose instance manager has just failed to the end. A request to a dead
// node takes minutes.
func respondingFirst(pods []string, unseen []status.ReadError) []string {
	var responding, failed []string
	for _, pod := range pods {
		if slices.ContainsFunc(unseen, func(u status.ReadError) bool { return u.Source == "manager/"+pod }) {
			failed = append(failed, pod)
		} else {
			responding = append(responding, pod)
		}
	}

	return append(responding, failed...)
}
