package cli_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

// flagsWithoutEffect has, for each cause, the flags that the sweep cannot see at work. An entry is a flag's name, or
// "verb --name".
var flagsWithoutEffect = map[string]string{
	"a dry run neither asks, sends nor waits": `yes, confirm, reason, wait, timeout, quiet, verbose, pause --now,
		database import --enable-broker, database import --source-region`,
	"the sweep sets it itself, or it would never end": `dry-run, accept-eula, again, login import --all,
		check --strict, sql --query, watch, follow`,
	"the fixture has nothing for it to act on": `exit-code, events --since, events --warnings, fence list --selector,
		fence on --operator-namespace, failover --operator-namespace, uninstall --watch-namespaces`,
	"the verb stops earlier, because the fixture has no backups, logs, logins or SQL Server": `
		backup create --database, backup list --database, backup delete --ca-file, backup delete --region,
		backup delete --ignore-recent-writes, backup download --archive, backup download --backup,
		backup download --replica, restore --archive, restore --backup, restore --new-name, restore --replace,
		cutover --allow-data-loss, cutover --source-context, cutover --without, database cutover --allow-data-loss,
		connection-string --external, connection-string --read-only, sql --database, sql --outside,
		login import --allow-old-tls, login import --overwrite, login import --source-certificate-name,
		login import --trust-source-certificate,
		logs --errorlog, logs --no-operator, logs --since, logs --tail, logs --timestamps`,
}

func isKnownWithoutEffect(verb, flag string) bool {
	for _, entries := range flagsWithoutEffect {
		for entry := range strings.SplitSeq(entries, ",") {
			if entry = strings.TrimSpace(entry); entry == flag || entry == verb+" --"+flag {
				return true
			}
		}
	}

	return false
}

// varying matches what differs between two runs of one command: folders, ports, times and IDs.
var varying = regexp.MustCompile(
	`/\S*kubeconfig\S*|127\.0\.0\.1:\d+|\d{4}-?\d\d-?\d\d[T_ -][\d:.]+|\d\d:\d\d(:\d\d)?|-[0-9a-f]{8}\b`)

// effectOf runs a command line, and returns all that it has printed and requested.
func effectOf(t *testing.T, args []string) string {
	t.Helper()

	code, out, errOut, api := call(t, args)

	var requests []string
	for _, request := range api.Requests() {
		requests = append(requests, request.String())
	}

	slices.Sort(requests)

	return varying.ReplaceAllString(fmt.Sprintln(code, out, errOut, slices.Compact(requests)), "")
}

// otherValue returns a value that differs from the flag's default.
func otherValue(flag *pflag.Flag) string {
	switch flag.Value.Type() {
	case "bool":
		return strconv.FormatBool(flag.DefValue != "true")
	case "int", "int32", "int64", "count":
		return "7"
	case "duration":
		return "7m"
	case "stringToString":
		return "other=value"
	}

	return "other"
}

func TestFlags_EachHasAnEffectOrIsRefused(t *testing.T) {
	t.Parallel()

	for path, cmd := range verbs(t) {
		// These run until they are stopped, write files, or need an installed operator.
		if slices.Contains([]string{"dashboard", "port-forward", "report", "completion kubectl", "upgrade"}, path) {
			continue
		}

		base := line(path, cmd)
		if cmd.Flag("dry-run") != nil {
			base = append(base, "--dry-run")
		}

		var flags []*pflag.Flag
		cmd.LocalNonPersistentFlags().VisitAll(func(flag *pflag.Flag) {
			if !isKnownWithoutEffect(path, flag.Name) {
				flags = append(flags, flag)
			}
		})

		t.Run(path, func(t *testing.T) {
			t.Parallel()

			without := effectOf(t, base)
			if again := effectOf(t, base); again != without {
				t.Fatalf("two runs differ, so every flag would pass:\n%s\n%s", without, again)
			}

			t.Logf("%d flags", len(flags))

			for _, flag := range flags {
				if effectOf(t, slices.Concat(base, []string{"--" + flag.Name + "=" + otherValue(flag)})) == without {
					t.Errorf("--%s changes neither the requests nor the output", flag.Name)
				}
			}
		})
	}
}
