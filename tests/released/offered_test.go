package released

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/upload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/database"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/explain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/fence"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/login"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/rolechanges"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/check"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	instanceexit "github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// program is the whole command line, with the defaults that it has in an empty environment.
func program(t *testing.T) Facts {
	t.Helper()

	for _, name := range []string{
		"HOME", "KUBECACHEDIR", "KUBECONFIG", "OPERATOR_IMAGE", "OPERATOR_IMAGE_PULL_POLICY", "POD_NAMESPACE", "PATH",
	} {
		t.Setenv(name, "")
	}

	t.Setenv("HOME", "/home/user")
	streams, _, _, _ := iostreams.Test()
	root := cli.NewRoot("kubectl-mssql", streams)
	root.AddCommand(
		instance.NewCommand(genericiooptions.IOStreams{}), controller.NewCommand(genericiooptions.IOStreams{}, nil),
	)

	f := verbs(root)
	for k, v := range f { // a default may be of the program's own version
		f[k] = strings.ReplaceAll(v, ":"+version.Get().Version, ":VERSION")
	}

	return f
}

// documents are the keys of what the plugin prints with -o json.
func documents() Facts {
	f := Facts{}
	for name, d := range map[string]any{
		"AvailabilityGroupStatus":  status.Document{},
		"InstanceStatus":           status.InstanceDocument{},
		"StatusList":               status.ListDocument{},
		"AvailabilityGroupHistory": rolechanges.Document{},
		"Events":                   events.Document{},
		"Explanation":              explain.Document{},
		"FenceList":                fence.List{},
		"OperationResult":          change.Result{},
		"Version":                  check.Versions{},
		"CheckReport":              check.Report{},
		"DatabaseList.items[]":     database.Item{},
		"LoginList.items[]":        login.Item{},
	} {
		maps.Copy(f, Keys(name, d))
	}

	return f
}

// managers are the keys of what instance managers of different releases tell each other,
// the operator and the plugin.
func managers() Facts {
	f := Facts{}
	for name, d := range map[string]any{
		"GET /v1/status":     ag.ManagerStatus{},
		"POST /v1/seal":      managerapi.SealRequest{},
		"answer of /v1/seal": managerapi.SealAnswer{},
		"POST /v1/failsafe":  managerapi.FailsafeRequest{}, "answer of /v1/failsafe": managerapi.FailsafeAnswer{},
		"POST /v1/seen": managerapi.Seen{}, "GET /status": managerapi.Report{}, "instance.json": config.Config{},
		"POST /v1/task": ag.Task{}, "answer of /v1/task": ag.TaskAnswer{}, "GET /v1/databases": ag.DatabaseRecord{},
		"POST /v1/database": managerapi.DatabaseRequest{}, "answer of /v1/database": ag.PeerDatabase{},
		"GET /v1/objects":      objectsync.List{},
		"GET /v1/backup-facts": managerapi.BackupFacts{},
		"GET /backups":         backup.Listing{},
		"GET /restore-plan":    backup.RestorePlan{}, backup.CredentialsFile: backup.Credentials{},
		"request of an upload": upload.Request{},
		"start of an upload":   upload.Start{},
		"reply to an upload":   upload.Reply{},
	} {
		maps.Copy(f, Keys(name, d))
	}

	f["paths"] = strings.Join([]string{
		managerapi.PathStatus, managerapi.PathSeal, managerapi.PathFailsafe, managerapi.PathSeen,
	}, " ")
	for _, path := range []string{
		managerapi.PathTask, managerapi.PathDatabases, managerapi.PathDatabase, managerapi.PathObjects,
		managerapi.PathStrayFiles, managerapi.PathFinalObjects,
		managerapi.PathBackupFacts, managerapi.PathReport, managerapi.PathBackups, managerapi.PathDirectory,
		managerapi.PathInventory,
	} {
		f["path "+path] = "yes"
	}

	restorePlan := managerapi.PlanQuery{
		Archive:  "ARCHIVE",
		Database: "DATABASE",
		Name:     "NAME",
		At:       time.Unix(0, 0),
		Backup:   "BACKUP",
	}
	for path, query := range map[string]url.Values{
		managerapi.PathRestorePlan: restorePlan.Values(),
		upload.PathPlan:            upload.PlanQuery{ID: "ID", Database: "DATABASE", Name: "NAME"}.Values(),
	} {
		for name := range query {
			f["path "+path+" parameter "+name] = query.Get(name)
		}
	}

	return f
}

// exitCodes of the plugin and of the server's container, by meaning.
func exitCodes() Facts {
	f := Facts{}
	for name, c := range map[string]exit.Code{
		"done": exit.OK, "unexpected error": exit.Unexpected, "wrong usage": exit.Usage, "not found": exit.NotFound,
		"refused":       exit.Refused,
		"not confirmed": exit.NotConfirmed,
		"conflict":      exit.Conflict,
		"forbidden":     exit.Forbidden,
		"degraded":      exit.Degraded, "writes are down": exit.WritesDown, "warnings only": exit.Warnings,
		"plugin and operator do not fit": exit.Incompatible, "time-out": exit.Timeout, "interrupted": exit.Interrupted,
	} {
		f["plugin: "+name] = strconv.Itoa(int(c))
	}

	for name, c := range map[string]int{
		"stopped cleanly":              instanceexit.Clean,
		"configuration":                instanceexit.Config,
		"volume":                       instanceexit.Volume,
		"volume is locked":             instanceexit.Locked,
		"write lease ended":            instanceexit.LeaseKill,
		"primary beyond saving":        instanceexit.HealthKill,
		"did not stop in time":         instanceexit.StopKill,
		"did not start":                instanceexit.Start,
		"volume is of a newer version": instanceexit.Downgrade,
		"volume was wiped":             instanceexit.Wiped,
	} {
		f["container: "+name] = strconv.Itoa(c)
	}

	return f
}

// verbs are the verbs below a command: names, aliases, numbers of arguments, and flags
// with shorthand, type and default.
func verbs(root *cobra.Command) Facts {
	f := Facts{}
	addVerbs(f, "", root)

	return f
}

func addVerbs(f Facts, prefix string, cmd *cobra.Command) {
	for _, c := range cmd.Commands() {
		name := prefix + c.Name()
		f[name] = "verb"
		for _, a := range c.Aliases {
			f[name+" alias "+a] = "yes"
		}

		if c.Runnable() {
			for n := range 4 {
				if c.ValidateArgs(slices.Repeat([]string{"a"}, n)) == nil {
					f[fmt.Sprintf("%s with %d arguments", name, n)] = "yes"
				}
			}
		}

		c.InitDefaultHelpFlag()
		c.InheritedFlags() // merges the parents' flags
		c.Flags().VisitAll(func(fl *pflag.Flag) {
			flag := name + " --" + fl.Name
			f[flag] = strings.TrimSpace(fl.Value.Type() + " " + strconv.Quote(fl.DefValue))
			if fl.NoOptDefVal != "" {
				f[flag+" without a value"] = strconv.Quote(fl.NoOptDefVal)
			}

			if fl.Shorthand != "" {
				f[name+" -"+fl.Shorthand] = "--" + fl.Name
			}
		})
		addVerbs(f, name+" ", c)
	}
}
