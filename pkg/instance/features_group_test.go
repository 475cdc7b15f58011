//go:build linux && !race

package instance

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/memnet"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

// featureGroup is two servers whose managers run the loops of all features, and read their configuration from a file
// as in a pod. The test is their operator.
type featureGroup struct {
	*newServers
	primary    int
	contained  bool
	configFile string
}

// startFeatureServers starts servers that know the account of the Windows login. Those of different sites draw
// different GUIDs.
func startFeatureServers(t *testing.T, count int, site uint64) *simserver.Cluster {
	t.Helper()

	starts := uint64(0)

	return simserver.StartCluster(t, count, simserver.ClusterOptions{
		Name:    "ag1",
		Network: &memnet.Network{},
		Change: func(_ int, c *simserver.Config) {
			starts++
			c.Engine.Seed = 100*site + starts
			c.Engine.BackupPath = t.TempDir()
			c.Domain = fakeDomain{}
		},
	})
}

// startFeatureGroup starts servers and managers without an availability group, and without a backup policy.
func startFeatureGroup(t *testing.T, store *storetest.Memory, site uint64, contained bool) *featureGroup {
	t.Helper()

	g := &featureGroup{
		newServers: &newServers{store: store, databaseGroup: &databaseGroup{t: t}},
		contained:  contained,
		configFile: filepath.Join(t.TempDir(), "instance.json"),
	}
	g.prepare = []func(*managerFixture){g.prepareManager}
	g.cluster = startFeatureServers(t, 2, site)

	for i := range g.cluster.Nodes {
		g.manage(i)
	}

	g.startLoops()
	t.Cleanup(func() { g.stop() })

	return g
}

func (g *featureGroup) prepareManager(b *managerFixture) {
	server := b.m.Server
	server.Options.ConfigFile = g.configFile
	server.Config.Timing = config.NewTiming(v1alpha1.TimingSpec{}.Effective())
	server.Config.Contained = g.contained

	if g.contained {
		server.Options.MachineKeyDir = g.t.TempDir()
		write(g.t, filepath.Join(server.Options.MachineKeyDir, "key"), "the machine key")
		write(g.t, filepath.Join(server.Options.MachineKeyDir, "password"), "Inside;Passw0rd")
		g.must(volume.InstallMachineKey(server.Options, server.Config))
	}

	b.lists = objectLister{peers: managerPeers{g: g.databaseGroup}, asker: server.Identity.Pod}
	b.spool = g.ports(b.m, nil)
	b.spool.Policy = func() *backup.Policy { return server.CurrentConfig().Backup }
	b.spool.Credentials = func() (mounted backup.Credentials, err error) {
		err = json.Unmarshal([]byte(`{"manifestKey": "of the cluster"}`), &mounted)

		return mounted, err
	}
}

// objectLister asks another manager for its logins and jobs, in the place of the network.
type objectLister struct {
	peers managerPeers
	asker string
}

func (l objectLister) Objects(ctx context.Context, p managerapi.Peer, r managerapi.ObjectsRequest) ([]byte, error) {
	m, err := l.peers.manager(p.Name)
	if err != nil {
		return nil, err
	}

	return handler{m}.Objects(ctx, l.asker, r)
}

func (g *featureGroup) startLoops() {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup

	for _, m := range g.managers {
		for _, loop := range []func(context.Context){
			m.guard.WriteLeaseLoop, m.guard.LeaseLoop, m.commitRule.RuleLoop, m.taskLoop, m.databases.RecordLoop,
			m.backups.Loop, m.restorer.Loop, m.recoverer.Loop, m.replacer.Loop, m.seeder.Loop,
			m.copier.CopyLoop, m.copier.ContainedGroupLoop, m.copier.WindowsTaskLoop,
			m.keys.Loop, m.encryptor.Loop, m.closer.Loop, m.backups.TaskLoop,
		} {
			running.Go(func() { loop(ctx) })
		}
	}

	g.stop = func() {
		cancel()
		running.Wait()

		for _, m := range g.managers {
			_ = m.guard.Flush()
		}
	}
}

func (g *featureGroup) must(err error) {
	g.t.Helper()

	if err != nil {
		g.t.Fatal(err)
	}
}

// configure replaces the policies in the managers' file in one step, as the kubelet does.
func (g *featureGroup) configure(backups backup.Policy, encryption *ag.EncryptionPolicy) {
	g.t.Helper()

	c := g.managers[0].Config
	c.Backup = &backups
	c.Encryption = encryption

	text, err := json.Marshal(c)
	g.must(err)
	_, err = config.Parse(text)
	g.must(err)

	write(g.t, g.configFile+".new", string(text))
	g.must(os.Rename(g.configFile+".new", g.configFile))
}

func (g *featureGroup) createAvailabilityGroup() {
	g.t.Helper()

	options := "CLUSTER_TYPE = EXTERNAL, DB_FAILOVER = ON"
	if g.contained {
		options = "CONTAINED, " + options
	}

	g.cluster.MakeGroup(g.t, simserver.Group{Options: options})

	for i := range g.managers {
		g.run(i, tsql.SetGroupOwner("ag1", local.OperatorLogin), tsql.GrantCreateAnyDatabaseAsSA("ag1"))
	}

	g.leads(0)
}

// replaceVolume gives the second replica an empty volume and a new manager.
func (g *featureGroup) replaceVolume() {
	g.t.Helper()

	g.stop() // the loops read the list of managers
	g.cluster.ReplaceVolume(g.t, 1)
	g.managers = g.managers[:1]
	g.manage(1)
	g.startLoops()
}

// relayCertificates copies each certificate that a replica reports as needed to the replicas that lack it.
func (g *featureGroup) relayCertificates() {
	for from, source := range g.managers {
		keys := source.keys.Status()
		if keys == nil {
			continue
		}

		for _, need := range keys.Needed {
			for to, target := range g.managers {
				if keys.Lacks(need.Thumbprint) || !target.keys.Status().Lacks(need.Thumbprint) {
					continue
				}

				export := ag.Task{Kind: ag.TaskExportCertificate, Export: &ag.ExportTask{Thumbprint: need.Thumbprint}}
				if key := g.send(from, export).Certificate; key != nil {
					g.send(to, ag.Task{Kind: ag.TaskCertificate, Certificate: key})
				}
			}
		}
	}
}

// await repeats a step until it succeeds, while certificates are relayed.
func (g *featureGroup) await(what string, try func() error) {
	g.t.Helper()

	g.works(what, func() error {
		g.relayCertificates()

		return try()
	})
}

// finish sends a task until it is done. The task can refer to data that changes between the attempts.
func (g *featureGroup) finish(replica int, task ag.Task, afterEach ...func(ag.TaskAnswer)) (answer ag.TaskAnswer) {
	g.t.Helper()

	g.asked++
	m := g.managers[replica]
	task.ID = fmt.Sprint(task.Kind, g.asked)
	task.AGUID = m.Config.UID
	task.Epoch = g.epoch()

	g.await("the task "+task.ID, func() (err error) {
		answer, err = handler{m}.Task(g.t.Context(), task)
		g.must(err)

		for _, see := range afterEach {
			see(answer)
		}

		if answer.State == ag.TaskDone {
			return nil
		}

		text, _ := json.Marshal(answer)

		return fmt.Errorf("the answer is %s", text)
	})

	return answer
}

// column returns the first column of a query in a database, as its applications see it: in a contained group, inside.
func (g *featureGroup) column(replica int, database, query string) (values []string, _ error) {
	ctx, cancel := context.WithTimeout(g.t.Context(), local.LoginTimeout)
	defer cancel()

	c, err := g.managers[replica].DialerForDatabase(database)(ctx)
	if err != nil {
		return nil, err
	}

	defer func() { _ = c.Close() }()

	if err := c.Exec(ctx, "USE "+tsql.Ident(database)); err != nil {
		return nil, err
	}

	results, err := c.Query(ctx, query)
	if err != nil || len(results) == 0 {
		return nil, err
	}

	for _, row := range results[0].Rows {
		values = append(values, fmt.Sprint(row[0]))
	}

	return values, nil
}
