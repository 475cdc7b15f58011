//go:build linux

package instance

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	logins "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// watchLogins looks at the logins and jobs of the primary.
func (m *manager) watchLogins(ctx context.Context, s *adminSession, fresh bool) (time.Duration, error) {
	c, err := s.open(ctx)
	if err != nil {
		return watchInterval, err
	}
	began := m.clock.now()
	a := m.authority.get()
	w := logins.Watched{
		Before: m.logins.before, FirstSinceStart: m.logins.before == nil, Epoch: a.GrantedEpoch, At: began.Wall,
		Proven: a.Proof.Valid && a.Proof.Epoch == a.GrantedEpoch && began.Mono-a.Proof.Sent <= m.timing().A,
	}
	list := m.logins.told
	changed, problem, err := m.readChanged(ctx, c, w, &list, fresh)
	if err != nil {
		return watchInterval, err
	}
	problem = errors.Join(problem, m.watchJobs(ctx, c, w, &list, fresh)) // logins do not wait for jobs
	if changed || !reflect.DeepEqual(list, m.logins.told) {
		m.publish(list)
		m.logins.told = list
	}
	m.sawLogins(len(list.Logins), list.Complete, nil, nil)
	m.logins.with(func(l *loginCopies) {
		l.seen.Running = l.jobs.seen.long[:min(len(l.jobs.seen.long), toldAtMost)]
		if m.jobMode() != logins.Report {
			l.seen.Idle = l.jobs.seen.idle[:min(len(l.jobs.seen.idle), toldAtMost)]
		}
	})
	return max(watchInterval, restOfReading*m.logins.took), problem
}

// readChanged reads the logins when there may be changed ones, and now and then. What the primary lacks it gets back from
// the others; problem is why that has to wait.
func (m *manager) readChanged(ctx context.Context, c mssql.Conn, w logins.Watched, list *logins.List, fresh bool) (changed bool, problem, err error) {
	ctx, cancel := context.WithTimeout(ctx, loginWork)
	defer cancel()
	digest, err := digestOfLogins(ctx, c)
	if err != nil {
		return false, nil, err
	}
	record := m.loginRecord()
	now := m.clock.now().Mono
	m.logins.took = 0
	if len(record.Unsent) > 0 && m.confirmed(now) {
		record.Unsent = nil // before this reading adds what nobody was told of
	}
	if !fresh && !w.FirstSinceStart && record.Complete && digest == m.logins.digest && list.Epoch == w.Epoch && now-m.logins.readAt < comparedAgain {
		return false, nil, m.remember(record)
	}
	own, err := readLogins(ctx, c)
	if err != nil {
		return false, nil, err
	}
	m.logins.took = m.clock.now().Mono - now
	w.Now = own.Logins
	begun := record.Begun || m.loginMode() != logins.Report
	record, held := record.Watch(w)
	record.Begun = begun // where logins are only shown, those that differ stay when copying begins
	if len(held) > 0 {
		m.log.Warn("Logins have disappeared, and stay on the other replicas: too many at once, or this primary may be none any more", "logins", held)
	}
	if !record.Complete {
		record, own, problem = m.recoverLogins(ctx, c, record, own)
	}
	m.bringHome(ctx, c, record, own)
	if err := m.remember(record); err != nil {
		return false, nil, err
	}
	m.logins.before, m.logins.digest, m.logins.readAt = append([]ag.Login{}, own.Logins...), digest, now
	list.Epoch, list.Primary, list.Complete = w.Epoch, true, record.Complete
	list.Logins, list.Dropped, list.Left, list.Changed = record.AtHome(own.Logins), record.Dropped, record.Left, record.Changed
	return true, problem, nil
}

// confirmed tells whether all replicas that ask have carried out what they were told.
func (m *manager) confirmed(now time.Duration) bool {
	m.logins.mu.Lock()
	defer m.logins.mu.Unlock()
	asking := 0
	for _, c := range m.logins.carried {
		if now-c.at > 5*askInterval {
			continue
		}
		if c.revision != m.logins.revision {
			return false
		}
		asking++
	}
	return asking > 0
}

// bringHome gives logins their default databases that have come to this server since it followed another one.
func (m *manager) bringHome(ctx context.Context, c mssql.Conn, r logins.Record, own logins.Server) {
	for i, l := range r.AtHome(own.Logins) {
		if l.Database == own.Logins[i].Database || own.Fit(l, nil).Database != l.Database {
			continue
		}
		if err := m.execSecret(ctx, c, tsql.ChangeLogin(own.Logins[i], l)); err != nil {
			m.log.Warn("Login could not get its default database back", "login", l.Name, "database", l.Database, "err", err.Error())
			continue
		}
		own.Logins[i] = l
	}
}

// recoverLogins gets back what this primary lacks, from the replicas that have it.
func (m *manager) recoverLogins(ctx context.Context, c mssql.Conn, r logins.Record, own logins.Server) (logins.Record, logins.Server, error) {
	others, silent := m.askOthers(ctx, r.Epoch)
	complete := slices.ContainsFunc(others, func(l logins.List) bool { return l.Complete })
	if lost := r.Recover(own.Logins, others); len(lost) > 0 {
		m.bringBack(ctx, c, lost, own)
		again, err := readLogins(ctx, c)
		if err != nil {
			return r, own, err
		}
		own = again
	}
	if len(silent) > 0 && !complete {
		return r, own, fmt.Errorf("the primary may lack logins that a replica has which does not respond: %s", strings.Join(silent, ", "))
	}
	return r.Recovered(own.Logins), own, nil
}

// bringBack makes all logins before it gives them rights on each other.
func (m *manager) bringBack(ctx context.Context, c mssql.Conn, lost []ag.Login, own logins.Server) {
	coming := own.Coming(lost)
	failed := func(l ag.Login, err error) bool {
		if err != nil {
			m.log.Warn("Login could not be brought back", "login", l.Name, "err", err.Error())
		}
		return err != nil
	}
	lost = slices.DeleteFunc(lost, func(l ag.Login) bool {
		return failed(l, m.execSecret(ctx, c, tsql.CreateLogin(own.Fit(l, coming))))
	})
	for _, l := range lost {
		first, whole := own.Fit(l, coming), own.Fit(l, nil)
		if len(logins.Differences(first, whole)) == 0 || !failed(l, m.execSecret(ctx, c, tsql.ChangeLogin(first, whole))) {
			m.log.Info("Login was brought back", "login", l.Name)
		}
	}
}

// askOthers gives the lists of all other replicas, and the names of those that do not answer.
func (m *manager) askOthers(ctx context.Context, epoch int64) (others []logins.List, silent []string) {
	for _, replica := range m.replicas() {
		if replica.Name == m.id.Pod || replica.Mode == ag.ModeConfigurationOnly {
			continue
		}
		list, err := m.askFor(ctx, replica.Name, managerapi.ObjectsRequest{Epoch: epoch})
		switch {
		case err == nil:
			others = append(others, list)
		case !unknownPath(err):
			silent = append(silent, replica.Name)
		}
	}
	return others, silent
}

// askFor asks another manager for its list; an empty one when it is still that of the revision.
func (m *manager) askFor(ctx context.Context, replica string, r managerapi.ObjectsRequest) (logins.List, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	var l logins.List
	text, err := m.lists.Objects(ctx, m.peer(replica), r)
	if err != nil || text == nil {
		return l, err
	}
	if json.Unmarshal(text, &l) != nil { // its text holds hashes: it is in no error
		return l, fmt.Errorf("the list of %s cannot be read", replica)
	}
	if l.AGUID != m.cfg.UID {
		return logins.List{}, fmt.Errorf("%s belongs to another resource", replica)
	}
	return l, nil
}
