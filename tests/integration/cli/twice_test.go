package cli_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

// Every flag that takes text belongs to one of three classes. An entry is a flag's name, or "verb
// --name", which takes precedence.
const (
	// counted flags carry input, and use every value.
	counted = `input-file, query, variable, init, patch, role, grant, without, backup-exclude, encrypt-databases,
		restore-database, image-pull-secret, watch-namespaces, architectures, build-from, certificate-secret,
		node-selector, tolerations, preferred-primary, as-group, as-user-extra,
		create ag --database, login add --database, sql --replica`
	// single flags name a target of which the verb can use only one, and refuse a second. See arguments.Once.
	single = `ca-file, source-ca-file, password-file, recovery-key-file, from, source, source-url, path, archive,
		restore-from, restore-archive, restore-server, name, keep-until, backup, restore-backup, database,
		replica, login, target-login, to, new-name, file, dir, at, since-time,
		create-pull-secret, sa-secret, store, selector,
		backup-store, backup-secret, backup-ca-configmap, backup-recovery-public-key, backup-recovery-key-secret,
		restore-secret, restore-ca-configmap, restore-at, restore-ignore-archive, recovery-key-secret,
		source-secret, source-ca-configmap, source-context, source-namespace, source-name, source-certificate-name`
	// settings name no target. The last value wins, so that a command line can override an alias.
	settings = `as, as-uid, cache-dir, certificate-authority, client-certificate, client-key, cluster, context,
		kubeconfig, namespace, proxy-url, request-timeout, server, tls-server-name, token, user, color,
		output, template, confirm, dry-run, reason, operator-namespace, encoding, allow-data-loss,
		cpu, cpu-limit, memory, record, level, log-level, until, for, profile, durability,
		image, image-pull-policy, registry, edition, storage, storage-class, max-storage,
		log-storage, log-storage-class, max-log-storage, tempdb-storage, tempdb-storage-class, max-tempdb-storage,
		backup-storage, backup-storage-class, max-backup-storage, endpoint, region, addressing-style,
		backup-endpoint, backup-region, backup-addressing-style, backup-mode, backup-full-schedule,
		backup-differential-schedule, backup-if-archive-exists, restore-endpoint, restore-region,
		restore-addressing-style, restore-jobs, source-endpoint, source-region, source-addressing-style,
		restart-window, variables`
)

func classOf(verb, flag string) string {
	for _, entry := range []string{verb + " --" + flag, flag} {
		for _, class := range []string{counted, single, settings} {
			if slices.ContainsFunc(strings.Split(class, ","), func(e string) bool {
				return strings.TrimSpace(e) == entry
			}) {
				return class
			}
		}
	}

	return ""
}

func TestFlags_GivenTwiceDropNoInput(t *testing.T) {
	t.Parallel()

	plain := map[string][2]string{
		"bool":     {"true", "false"},
		"duration": {"1s", "2s"},
		"count":    {"1", "2"},
		"int":      {"1", "2"},
		"int32":    {"1", "2"},
		"int64":    {"1", "2"},
	}
	seen := 0
	for path := range verbs(t) {
		root, _, _, _ := newRoot() // the verbs of one tree share kubectl's flags
		cmd, _, _ := root.Find(strings.Fields(path))
		cmd.InheritedFlags()
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			seen++

			values, class := [2]string{"first=1", "second=2"}, classOf(path, f.Name)
			if v, ok := plain[f.Value.Type()]; ok {
				values = v
				class = settings
			}

			err := cmd.ParseFlags([]string{"--" + f.Name + "=" + values[0], "--" + f.Name + "=" + values[1]})
			switch got := f.Value.String(); {
			case class == "":
				t.Errorf("%s --%s: add it to counted, single or settings", path, f.Name)
			case class == counted &&
				(err != nil || !strings.Contains(got, values[0]) || !strings.Contains(got, values[1])):
				t.Errorf("%s --%s must keep both values: got %s, %v", path, f.Name, got, err)
			case class == single && err == nil:
				t.Errorf("%s --%s must refuse a second value: got %s", path, f.Name, got)
			case class == settings && (err != nil || got != values[1]):
				t.Errorf("%s --%s must take the last value: got %s, %v", path, f.Name, got, err)
			}
		})
	}

	t.Logf("%d commands, %d flags", len(verbs(t)), seen)

	if seen < 500 {
		t.Errorf("only %d flags were found", seen)
	}
}

func TestFlags_BothValuesReachTheResult(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	const patch = "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: kubectl-mssql-controller\n" +
		"  labels: {VALUE: a}\n"
	for name, text := range map[string]string{".yaml": patch, ".sql": "SELECT 'VALUE'"} {
		for _, value := range []string{"alpha1x", "omega2x"} {
			if err := os.WriteFile(
				filepath.Join(dir, value+name), []byte(strings.ReplaceAll(text, "VALUE", value)), 0o600,
			); err != nil {
				t.Fatal(err)
			}
		}
	}

	for verb, flags := range map[string][]string{
		"install": {
			"patch=" + filepath.Join(dir, "VALUE.yaml"),
			"image-pull-secret=VALUE",
			"watch-namespaces=VALUE",
			"node-selector=VALUE=a",
			"tolerations=VALUE",
		},
		"create ag fresh --accept-eula":                           {"database=VALUE", "image-pull-secret=VALUE"},
		"create ag fresh --accept-eula --backup-store s3://sql/a": {"backup-exclude=VALUE", "encrypt-databases=VALUE"},
		"database add demo shop":                                  {"init=" + filepath.Join(dir, "VALUE.sql")},
		"login add demo app":                                      {"database=VALUE"},
		"login add demo app --database shop":                      {"role=VALUE", "grant=SELECT:VALUE"},
	} {
		for _, flag := range flags {
			args := append(
				strings.Fields(verb),
				"--dry-run=client",
				"-o",
				"yaml",
				"--"+strings.ReplaceAll(flag, "VALUE", "alpha1x"),
				"--"+strings.ReplaceAll(flag, "VALUE", "omega2x"),
			)
			if code, out, errOut, _ := call(t, args); code != exit.OK ||
				!strings.Contains(out, "alpha1x") ||
				!strings.Contains(out, "omega2x") {
				t.Errorf("%q: exit %d, %s\n%.2000s", args, code, errOut, out)
			}
		}
	}

	code, _, errOut, a := call(t, strings.Fields("backup create demo --database a --database b"))
	if code != exit.Usage ||
		!strings.Contains(errOut, `it takes one value, and already has "a"`) ||
		len(a.Requests()) > 0 {
		t.Errorf("exit %d, %s", code, errOut)
	}
}
