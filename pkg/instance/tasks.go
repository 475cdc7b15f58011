//go:build linux

package instance

import (
	"context"
	"fmt"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/keys"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/serverobjects"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/task"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// taskKind says how the instance manager treats one kind of task. It has either ask or queued.
type taskKind struct {
	// answer answers the request. Long work continues in the loop of the part that it asks.
	answer func(context.Context, *manager, ag.Task) ag.TaskAnswer
	// runQueued does the work when the task has its turn in the queue m.tasks.
	runQueued func(ctx context.Context, m *manager, t ag.Task, progress func(string, int)) (ag.TaskAnswer, error)
	// needsLease reports whether only the holder of the Lease may carry out a task. Nil means that any replica may.
	needsLease func(ag.Task) bool
	// needsSpool makes the kind unknown to a run that takes no backups.
	needsSpool bool
	// namesGroup requires that Database.Group is this server's group.
	namesGroup bool
	// acceptsOldEpoch accepts an older epoch than this replica has seen, for a task that comes before the first.
	acceptsOldEpoch bool
}

var initKind = taskKind{
	needsSpool: true,
	namesGroup: true,
	needsLease: func(t ag.Task) bool { return len(t.Init.Scripts) > 0 },
	answer:     func(_ context.Context, m *manager, t ag.Task) ag.TaskAnswer { return m.scripts.Ask(t) },
}

// taskKinds has a row for each kind of task. Package managerapi has checked that a task has the document of its kind.
var taskKinds = map[ag.TaskKind]taskKind{
	ag.TaskMember: {
		needsLease: func(t ag.Task) bool { return t.Member.Create },
		runQueued: func(ctx context.Context, m *manager, t ag.Task, progress func(string, int)) (ag.TaskAnswer, error) {
			return ag.TaskAnswer{}, m.createOrJoinGroup(ctx, *t.Member, progress)
		},
	},
	ag.TaskDatabase: {
		namesGroup: true,
		needsLease: func(t ag.Task) bool { return !t.Database.Copy },
		runQueued: func(ctx context.Context, m *manager, t ag.Task, progress func(string, int)) (ag.TaskAnswer, error) {
			return m.runDatabaseTask(ctx, *t.Database, progress)
		},
	},
	ag.TaskReconnect: {
		runQueued: func(ctx context.Context, m *manager, t ag.Task, _ func(string, int)) (ag.TaskAnswer, error) {
			return ag.TaskAnswer{}, m.commitRule.Reconnect(ctx, *t.Reconnect)
		},
	},
	ag.TaskLogin: {
		needsLease: func(ag.Task) bool { return true },
		answer:     func(_ context.Context, m *manager, t ag.Task) ag.TaskAnswer { return m.copier.AskLoginTask(t) },
	},
	ag.TaskWindowsLogin: {
		needsLease: func(ag.Task) bool { return true },
		answer:     func(_ context.Context, m *manager, t ag.Task) ag.TaskAnswer { return m.copier.AskWindowsTask(t) },
	},
	ag.TaskMonitoringLogin: {
		needsLease: func(ag.Task) bool { return true },
		answer:     func(_ context.Context, m *manager, t ag.Task) ag.TaskAnswer { return m.copier.AskLoginTask(t) },
	},
	ag.TaskInit:        initKind,
	ag.TaskInitWithKey: initKind,
	ag.TaskMasterKey: {
		needsLease: func(t ag.Task) bool { return !t.MasterKey.Copy },
		answer: func(ctx context.Context, m *manager, t ag.Task) ag.TaskAnswer {
			key, err := keys.DoMasterKeyTask(ctx, m.Server, *t.MasterKey)
			return task.Finished(ag.TaskAnswer{MasterKey: key}, err)
		},
	},
	ag.TaskObjects: {
		answer: func(_ context.Context, m *manager, t ag.Task) ag.TaskAnswer { return m.copier.SyncNow(t.ID) },
	},
	ag.TaskStepAside: {
		answer: func(_ context.Context, m *manager, t ag.Task) ag.TaskAnswer { return m.commitRule.LetAside(*t.Aside) },
	},
	ag.TaskBackup: {
		needsSpool: true,
		answer:     func(_ context.Context, m *manager, t ag.Task) ag.TaskAnswer { return m.backups.AskTask(t) },
	},
	ag.TaskProof: {
		needsSpool: true,
		answer:     func(_ context.Context, m *manager, t ag.Task) ag.TaskAnswer { return m.restoreTester.Ask(t) },
	},
	ag.TaskReplace: {
		needsSpool: true,
		answer:     func(_ context.Context, m *manager, t ag.Task) ag.TaskAnswer { return m.replacer.Ask(*t.Replace) },
	},
	ag.TaskRecover: {
		needsSpool:      true,
		acceptsOldEpoch: true,
		answer:          func(_ context.Context, m *manager, t ag.Task) ag.TaskAnswer { return m.recoverer.Ask(*t.Recover) },
	},
	ag.TaskRestore: {
		needsSpool: true,
		answer: func(_ context.Context, m *manager, t ag.Task) ag.TaskAnswer {
			if t.Restore.Import != nil {
				return m.importer.Ask(*t.Restore)
			}

			return m.restorer.Ask(*t.Restore)
		},
	},
	ag.TaskCertificate: {answer: func(ctx context.Context, m *manager, t ag.Task) ag.TaskAnswer {
		return task.Finished(ag.TaskAnswer{}, m.installCertificate(ctx, *t.Certificate))
	}},
	ag.TaskExportCertificate: {answer: func(ctx context.Context, m *manager, t ag.Task) ag.TaskAnswer {
		key, err := m.keys.Export(ctx, t.Export.Thumbprint)
		return task.Finished(ag.TaskAnswer{Certificate: key}, err)
	}},
}

// Task implements managerapi.Handler.
func (h handler) Task(ctx context.Context, t ag.Task) (ag.TaskAnswer, error) {
	if why := h.m.whyNotRunTask(t); why != "" {
		return task.Refused("%s", why), nil
	}

	if ask := taskKinds[t.Kind].answer; ask != nil {
		return ask(ctx, h.m, t), nil
	}

	return h.m.tasks.Ask(t), nil
}

// whyNotRunTask returns why this run must not carry out a task, or "".
func (m *manager) whyNotRunTask(t ag.Task) string {
	s := m.guard.State()
	switch kind, known := taskKinds[t.Kind]; {
	case !known || (kind.needsSpool && !m.takesBackups()):
		return fmt.Sprintf("the instance manager of %s "+advice.TooOldForTask+" %q; restart the replica to update it",
			m.Identity.Pod, t.Kind)
	case t.AGUID != m.Config.UID:
		return "the task belongs to another resource"
	case kind.namesGroup && t.Database.Group != m.Config.Group:
		return fmt.Sprintf("%s is not in group %q", m.Identity.Pod, t.Database.Group)
	case t.Epoch < s.Persisted.Epoch && !kind.acceptsOldEpoch:
		return fmt.Sprintf("the task is out of date: it has epoch %d, and %s has already seen %d",
			t.Epoch, m.Identity.Pod, s.Persisted.Epoch)
	case m.HasLease() && kind.needsLease != nil && kind.needsLease(t) && s.GrantedEpoch != t.Epoch:
		return fmt.Sprintf("%s does not know yet that it holds the Lease", m.Identity.Pod)
	}

	return ""
}

// taskLoop carries out the queued tasks until ctx ends.
func (m *manager) taskLoop(ctx context.Context) {
	m.tasks.Serve(ctx, func(ctx context.Context, t ag.Task, progress func(string, int)) ag.TaskAnswer {
		m.Log.Info("Task was started", "task", t.ID)
		answer := task.Finished(taskKinds[t.Kind].runQueued(ctx, m, t, progress))
		m.Log.Info("Task has ended", "task", t.ID, "state", string(answer.State), "err", answer.Error)

		return answer
	})
}

// installCertificate gives the server a certificate. In a group, every other replica then gets it too.
func (m *manager) installCertificate(ctx context.Context, t ag.CertificateTask) error {
	return m.WithSysadminFor(ctx, keys.TaskTimeout, func(ctx context.Context, c mssql.Conn) error {
		thumbprint, err := serverobjects.InstallCertificate(ctx, c, t)
		if err != nil || m.Config.Group == "" {
			return err
		}

		return m.keys.Keep(ctx, c, thumbprint)
	})
}

// runDatabaseTask carries out a task for one database, unless that is being restored.
func (m *manager) runDatabaseTask(
	ctx context.Context,
	t ag.DatabaseTask,
	progress func(string, int),
) (answer ag.TaskAnswer, err error) {
	beside, err := m.restorer.BeforeTask(ctx, t)
	var scripts *ag.InitReport
	if err == nil && t.Object {
		scripts, err = m.scripts.Adopt(ctx, t.Name)
	}

	if err == nil {
		answer, err = m.databases.Join(ctx, t, progress)
	}

	if t.Keyed {
		// without a report the operator sends the task that tells the error
		answer.MasterKey, _ = keys.ReportMasterKey(ctx, m.Server, t.Name)
	}

	answer.Beside = beside
	answer.Init = scripts

	return answer, err
}

// createOrJoinGroup creates the group on this server, or joins the server to it.
func (m *manager) createOrJoinGroup(ctx context.Context, t ag.MemberTask, progress func(string, int)) error {
	if why := volume.OtherMachineKey(m.Options, m.Config, m.Identity.Pod); why != "" {
		return &ag.Error{Kind: ag.ErrPerson, Message: why}
	}

	if !t.Create {
		m.copier.AwaitLogins(ctx, progress)
	}

	c, owner, err := m.DialStrongest(ctx)
	if err != nil {
		return err
	}

	defer func() { _ = c.Close() }()

	if m.takesBackups() && owner != "" {
		wait, err := m.seeder.Rebuild(ctx, c, t.FromStore)
		if err != nil {
			return err
		}

		t.NoSeeding = t.NoSeeding || wait
	}

	err = agops.MakeMember(ctx, c, clock.RealClock{}, t, m.Timing().Q, owner, func(step string) { progress(step, 0) })
	if err == nil && t.Create {
		err = m.databases.BeginRecord()
	}

	return err
}
