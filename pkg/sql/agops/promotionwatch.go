package agops

import (
	"context"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// promotionPollInterval is the pause between two queries to a server that is being promoted.
	promotionPollInterval = 20 * time.Millisecond
	// pollIntervalPerPromotion lengthens that pause when many groups fail over, so that together they send at most 200
	// queries a second.
	pollIntervalPerPromotion = 5 * time.Millisecond
	// promotionPollTimeout limits one query.
	promotionPollTimeout = time.Second
)

// PromotionWatcher notices the moment at which a promoted server opens its first database, and asks for a pass then.
// It sends one small query at short intervals, which is both quicker and cheaper than a series of passes.
//
// No decision rests on what it reads: the pass that it starts observes the group as usual. A nil PromotionWatcher
// watches nothing.
type PromotionWatcher struct {
	// Servers should keep sessions open between calls.
	Servers Servers
	Clock   clock.Clock
	// Go runs a function in the background.
	Go func(func(context.Context))
	// Wake starts a pass over the group.
	Wake func(ag.Key)

	mu      sync.Mutex
	watches map[string]*promotionWatch // by the group's UID
}

// promotionWatch is the watch on one promotion. It is kept until a pass finds that promotion ended.
type promotionWatch struct {
	key    ag.Key
	policy ag.Policy
	target ag.Replica
	epoch  int64
	// hasWoken is true once the watch has asked for a pass. It does so only once, so that a server whose answer a pass
	// does not confirm cannot cause a stream of passes.
	hasWoken bool
}

// follow starts, continues or ends the watch on a group after a pass. It reports whether the watch will start the next
// pass when that is worthwhile.
func (w *PromotionWatcher) follow(report Report) (willWake bool) {
	if w == nil || report.Conflict {
		return false
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	uid := report.Policy.UID

	target := awaitedTarget(report)
	if target == nil {
		delete(w.watches, uid)
		return false
	}

	if watch := w.watches[uid]; watch != nil && watch.epoch == report.Authority.Epoch {
		return !watch.hasWoken
	}

	if w.watches == nil {
		w.watches = map[string]*promotionWatch{}
	}

	watch := &promotionWatch{key: report.Key, policy: report.Policy, target: *target, epoch: report.Authority.Epoch}
	w.watches[uid] = watch
	w.Go(func(ctx context.Context) { w.pollUntilOpen(ctx, watch) })

	return true
}

// awaitedTarget returns the replica that has accepted FAILOVER and has opened no database as the primary yet. It
// returns nil if the group waits for nothing, or for something else.
func awaitedTarget(report Report) *ag.Replica {
	operation := report.Authority.Operation
	hasFailedAction := slices.ContainsFunc(report.Outcomes, func(o ag.Outcome) bool { return o.Err != nil })

	if !isRoleChangeProgressing(report) || hasFailedAction {
		return nil
	}

	if operation.Phase != ag.PhasePromoting && operation.Phase != ag.PhasePublishing {
		return nil
	}

	target := report.Snapshot.Find(report.Authority.Holder.Replica)
	if target == nil || target.Pod.IP == "" {
		return nil
	}

	isOnline := func(db ag.Database) bool { return db.State == ag.DatabaseOnline }
	if target.Local.Role == ag.RolePrimary && slices.ContainsFunc(target.Local.Databases, isOnline) {
		return nil
	}

	return target
}

// pollUntilOpen asks the target until it has opened a database, and then wakes the group. It also does so after an
// error, and when the promotion takes long, because the passes must then follow it closely themselves.
func (w *PromotionWatcher) pollUntilOpen(ctx context.Context, watch *promotionWatch) {
	began := w.Clock.Now()

	for w.Clock.Since(began) < statementTimeout {
		pause, isWanted := w.nextPause(watch)
		if !isWanted {
			return
		}

		select {
		case <-ctx.Done():
			return
		case <-w.Clock.After(pause):
		}

		if isOpen, err := w.hasOpened(ctx, watch); isOpen || err != nil {
			break
		}
	}

	w.mu.Lock()
	watch.hasWoken = true
	w.mu.Unlock()

	w.Wake(watch.key)
}

// nextPause returns the pause before the next query of a watch. isWanted is false if a pass has ended the watch.
func (w *PromotionWatcher) nextPause(watch *promotionWatch) (pause time.Duration, isWanted bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	pause = max(promotionPollInterval, time.Duration(len(w.watches))*pollIntervalPerPromotion)

	return pause, w.watches[watch.policy.UID] == watch
}

// hasOpened reports whether the target is PRIMARY, and has a database of the group online or has none at all.
func (w *PromotionWatcher) hasOpened(ctx context.Context, watch *promotionWatch) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, promotionPollTimeout)
	defer cancel()

	conn, err := w.Servers.Connect(ctx, watch.key, watch.target.Name, watch.target.Pod)
	if err != nil {
		return false, err
	}

	defer func() { _ = conn.Close() }()

	results, err := conn.Query(ctx, tsql.PromotionProgress(watch.policy.GroupName))
	if err != nil || len(results) != 1 || len(results[0].Rows) == 0 {
		return false, err
	}

	row := results[0].Row(0)
	isPrimary := mssql.EnumValue(row, "role", ag.Roles) == ag.RolePrimary

	return isPrimary && (row.Int("online_count") > 0 || row.Int("database_count") == 0), nil
}

// forgetGroup ends the watch on a group that no longer exists.
func (w *PromotionWatcher) forgetGroup(uid string) {
	if w == nil {
		return
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	delete(w.watches, uid)
}
