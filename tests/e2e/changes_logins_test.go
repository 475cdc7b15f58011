package e2e

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// objectChange is a change of a login, a job or a message. isKept is a condition that holds from then on.
type objectChange struct {
	batch, isKept string
	isDrop        bool
}

// objectLives has the changes of one object of each kind, in their order. No change hides that an earlier one was
// undone, except for the drop. {name} and {number} are the object's own.
func objectLives() [][]objectChange {
	const (
		login = "EXISTS (SELECT 1 FROM sys.sql_logins WHERE sid = CONVERT(binary(16), '{name}')"
		job   = "EXISTS (SELECT 1 FROM msdb.dbo.sysjobs WHERE name = N'{name}'"
		right = "EXISTS (SELECT 1 FROM sys.server_permissions AS p JOIN sys.server_principals AS l " +
			"ON l.principal_id = p.grantee_principal_id WHERE l.name LIKE N'{name}%'"
		message = "EXISTS (SELECT 1 FROM sys.messages WHERE message_id = {number}"
	)

	return [][]objectChange{
		{
			{batch: "CREATE LOGIN {name} WITH PASSWORD = N'First-Passw0rd', SID = {sid}", isKept: login + ")"},
			{
				batch:  "ALTER LOGIN {name} WITH PASSWORD = N'Second-Passw0rd'",
				isKept: login + " AND PWDCOMPARE(N'Second-Passw0rd', password_hash) = 1)",
			},
			{batch: "ALTER LOGIN {name} DISABLE", isKept: login + " AND is_disabled = 1)"},
			{batch: "ALTER LOGIN {name} WITH CHECK_POLICY = OFF", isKept: login + " AND is_policy_checked = 0)"},
			{
				batch:  "ALTER LOGIN {name} WITH DEFAULT_DATABASE = tempdb, DEFAULT_LANGUAGE = British",
				isKept: login + " AND default_database_name = N'tempdb' AND default_language_name = N'British')",
			},
			{
				batch:  "GRANT VIEW SERVER STATE TO {name}",
				isKept: right + " AND p.permission_name = N'VIEW SERVER STATE')",
			},
			{batch: "DENY ALTER TRACE TO {name}", isKept: right + " AND p.state = 'D')"},
			{
				batch:  "REVOKE CONNECT SQL FROM {name}",
				isKept: "NOT " + right + " AND p.permission_name = N'CONNECT SQL')",
			},
			{
				batch: "ALTER SERVER ROLE dbcreator ADD MEMBER {name}",
				isKept: "EXISTS (SELECT 1 FROM sys.server_role_members AS m JOIN sys.server_principals AS l " +
					"ON l.principal_id = m.member_principal_id WHERE l.name LIKE N'{name}%')",
			},
			{batch: "ALTER LOGIN {name} WITH NAME = {name}new", isKept: login + " AND name = N'{name}new')"},
			{batch: "DROP LOGIN {name}new", isKept: "NOT " + login + ")", isDrop: true},
		},
		{
			{batch: "CREATE SERVER ROLE {name}", isKept: "SUSER_ID(N'{name}') IS NOT NULL"},
			{batch: "DROP SERVER ROLE {name}", isKept: "SUSER_ID(N'{name}') IS NULL", isDrop: true},
		},
		{
			{batch: "EXEC msdb.dbo.sp_add_job @job_name = N'{name}'", isKept: job + ")"},
			{
				batch:  "EXEC msdb.dbo.sp_update_job @job_name = N'{name}', @description = N'new'",
				isKept: job + " AND description = N'new')",
			},
			{
				batch:  "EXEC msdb.dbo.sp_update_job @job_name = N'{name}', @enabled = 0",
				isKept: job + " AND enabled = 0)",
			},
			{batch: "EXEC msdb.dbo.sp_delete_job @job_name = N'{name}'", isKept: "NOT " + job + ")", isDrop: true},
		},
		{
			{batch: "EXEC sp_addmessage {number}, 16, N'{name}'", isKept: message + ")"},
			{batch: "EXEC sp_dropmessage {number}", isKept: "NOT " + message + ")", isDrop: true},
		},
	}
}

// changedObject is one object of a changingClient.
type changedObject struct {
	placeholders *strings.Replacer
	pending      []objectChange
	acknowledged []objectChange
}

// changingClient changes logins, jobs and messages through the write Service.
type changingClient struct {
	writer *writer
	// session is "kept" for a client that stays connected, and "new" for one that connects for each change.
	session string
	// firstNumber keeps the objects of two clients apart.
	firstNumber int
	objects     []*changedObject
	changes     int
}

func (c *changingClient) ask(ctx context.Context, batch string) (answer string) {
	body, err := c.writer.call(ctx, "POST", "master/"+c.session+"/"+hex.EncodeToString([]byte(batch)))
	if err == nil {
		err = json.Unmarshal(body, &answer)
	}

	if err != nil {
		return err.Error()
	}

	return answer
}

// changeUntil makes up to five changes a second. Each round adds an object of each kind, and advances every object by
// one change, so that all kinds of change are mixed.
func (c *changingClient) changeUntil(ctx context.Context, t *testing.T) {
	pace := time.NewTicker(200 * time.Millisecond)
	defer pace.Stop()

	for round := 0; ; round++ {
		c.addObjects(round)

		for _, object := range c.objects {
			if len(object.pending) == 0 {
				continue
			}

			select {
			case <-pace.C:
				c.advance(t, object)
			case <-ctx.Done():
				return
			}
		}
	}
}

// addObjects adds one object of each kind. Only those of every third round are dropped in the end.
func (c *changingClient) addObjects(round int) {
	for _, life := range objectLives() {
		number := c.firstNumber + len(c.objects)
		name := fmt.Sprintf("object%010d", number) // as long as a SID

		if round%3 != 0 {
			life = life[:len(life)-1]
		}

		c.objects = append(c.objects, &changedObject{
			placeholders: strings.NewReplacer(
				"{name}", name, "{number}", fmt.Sprint(number), "{sid}", "0x"+hex.EncodeToString([]byte(name)),
			),
			pending: life,
		})
	}
}

// advance makes the next change of an object. A change without an answer may have been made or not, and is the last.
func (c *changingClient) advance(t *testing.T, object *changedObject) {
	change := object.pending[0]
	object.pending = object.pending[1:]

	if change.isDrop {
		object.acknowledged = nil
	}

	batch := object.placeholders.Replace(change.batch)
	if answer := c.ask(t.Context(), batch+"; SELECT 'done'"); answer != "done" {
		t.Logf("%s session: %s: %s", c.session, batch, answer)
		object.pending = nil

		return
	}

	object.acknowledged = append(object.acknowledged, change)
	c.changes++
}

// countUndone reports each acknowledged change that the primary lacks. It adds the kinds that it has checked to seen.
func (c *changingClient) countUndone(t *testing.T, seen map[string]bool) (undone int) {
	for _, object := range c.objects {
		for _, change := range object.acknowledged {
			seen[change.batch] = true

			query := object.placeholders.Replace("SELECT CASE WHEN " + change.isKept + " THEN 'kept' ELSE 'undone' END")
			if answer := c.ask(t.Context(), query); answer != "kept" {
				t.Errorf("%s session: %s: %s", c.session, object.placeholders.Replace(change.batch), answer)
				undone++
			}
		}
	}

	return undone
}

// Two clients of the write Service change logins, jobs and messages all the time, through five rolling restarts and
// five switchovers. No acknowledged change is undone, and none is reported as lost.
func TestChanges_LoginsAndJobsSurviveTenMoves(t *testing.T) {
	if !inSuite("changes") {
		t.Skip("skipped: make e2e-changes PART=_Logins runs it")
	}

	e := shared
	top := topology{group: "logins", flags: three.flags, secondaries: three.secondaries}
	e.ensureGroup(t, top)
	defer e.dropGroup(t, top)

	e.kubectl(t, "-n", namespace, "patch", "sqlag", top.group, "--type", "merge", "-p",
		`{"spec":{"mssqlConf":{"sqlagent.enabled":"true"}}}`).must(t, 0)

	restart := func() {
		e.plugin(t, 9*time.Minute, "restart", top.group, "-n", namespace, "--yes", "--timeout", "8m").must(t, 0)
	}
	switchOver := func() {
		e.plugin(t, 4*time.Minute, "failover", top.group, "-n", namespace, "--yes", "--timeout", "3m").must(t, 0)
	}

	e.waitGroup(
		t,
		top.group,
		"restarted with the Agent",
		8*time.Minute,
		func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			rollout := meta.FindStatusCondition(g.Status.Conditions, v1alpha1.ConditionRollingChange)

			return healthy(g) && rollout != nil && rollout.ObservedGeneration == g.Generation &&
				rollout.Status == "False"
		},
	)

	s := e.scene(t, top, false, false)
	clients := []*changingClient{
		{writer: s.client, session: "kept", firstNumber: 100_000},
		{writer: s.client, session: "new", firstNumber: 200_000},
	}

	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()

	for _, c := range clients {
		running.Go(func() { c.changeUntil(ctx, t) })
	}

	for range 5 {
		for _, move := range []func(){restart, switchOver} {
			move()
			e.waitGroup(t, top.group, "healthy after the move", 3*time.Minute, healthy)
		}
	}

	stop()
	running.Wait()

	if moves := s.authority(t).Epoch - s.epoch; moves != 10 {
		t.Errorf("the primary moved %d times, want 10", moves)
	}

	e.awaitObjectsInSync(t, top.group)

	seen := map[string]bool{}
	for _, c := range clients {
		t.Logf("%s session: %d acknowledged changes, %d undone", c.session, c.changes, c.countUndone(t, seen))
	}

	for _, life := range objectLives() {
		for _, change := range life {
			if !seen[change.batch] {
				t.Errorf("never acknowledged: %s", change.batch)
			}
		}
	}

	s.client.check(t)
}

// awaitObjectsInSync reports an error unless ServerObjectsInSync becomes True. A lost change keeps it False for longer.
func (e *env) awaitObjectsInSync(t *testing.T, group string) {
	t.Helper()

	var conditions any

	err := wait.PollUntilContextTimeout(
		t.Context(),
		time.Second,
		time.Minute,
		true,
		func(context.Context) (bool, error) {
			all := e.group(t, group).Status.Conditions
			conditions = meta.FindStatusCondition(all, v1alpha1.ConditionServerObjectsInSync)

			return meta.IsStatusConditionTrue(all, v1alpha1.ConditionServerObjectsInSync), nil
		},
	)
	if err != nil {
		t.Errorf("logins or jobs differ: %+v", conditions)
	}
}
