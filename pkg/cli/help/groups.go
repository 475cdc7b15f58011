package help

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/rights"
)

// section is a title and the names of its flags, the most used first.
type section struct{ title, flags string }

// sections lists the verbs that have many flags.
func sections() map[string][]section {
	backups := section{"Backups", "backup-store backup-secret backup-retention-days backup-full-schedule backup-differential-schedule backup-log-interval backup-exclude backup-mode"}
	store := section{"Connection to the backup store", "backup-endpoint backup-region backup-addressing-style backup-ca-configmap"}
	encryption := section{"Encryption", "encrypt-backups encrypt-databases backup-recovery-public-key"}
	growth := section{"Automatic volume expansion", "max-storage max-log-storage max-tempdb-storage max-backup-storage"}
	server := []section{
		{"Server", "image image-pull-secret image-pull-policy cpu-limit node-selector sa-secret"},
		{"Separate volumes", "log-storage log-storage-class tempdb-storage tempdb-storage-class backup-storage backup-storage-class"},
		growth, backups, store, encryption,
		{"Restore from backups", "restore-from restore-secret backup-same-store recovery-key-file recovery-key-secret restore-at restore-backup restore-database restore-jobs restore-follow"},
		{"Archive to restore from", "restore-server restore-archive restore-ignore-archive"},
		{"Connection to the store to restore from", "restore-endpoint restore-region restore-addressing-style restore-ca-configmap"},
	}
	operator := []section{
		{"Common flags", "image registry image-pull-secret watch-namespaces monitoring"},
		{"Controllers", "replicas node-selector tolerations network-policy image-pull-policy log-level"},
	}
	return map[string][]section{
		"create ag": slices.Concat([]section{
			{"Common flags", "accept-eula edition replicas async database memory cpu storage storage-class"},
			{"Availability group", "witness readable contained preferred-primary durability profile"},
		}, server),
		"create instance": slices.Concat([]section{
			{"Common flags", "accept-eula edition memory cpu storage storage-class"},
			{"Availability", "move-on-node-loss restart-window restart-window-duration"},
		}, server),
		"install":          slices.Concat(operator, []section{{"Installation", "patch record force-conflicts preflight"}}),
		"upgrade":          slices.Concat(operator, []section{{"Installation", "patch record force-conflicts prune"}}),
		"backup configure": {backups, store, encryption},
		"backup create":    {{"Backup", "database name keep-until"}},
		"cutover":          {{"Source", "source-context source-namespace source-name"}, {"Data loss", "allow-data-loss without"}},
		"database add":     {{"Init scripts", "init encoding"}},
		"database init":    {{"Init scripts", "again init encoding"}},
		"database import": {
			{"Database", "database new-name certificate-secret enable-broker"},
			{"Import from an object store", "source source-url source-secret path follow read-all"},
			{"Connection to the object store", "source-endpoint source-region source-addressing-style source-ca-configmap"},
		},
		"failover":  {{"Failover", "to allow-data-loss"}, {"Without an operator", "direct operator-namespace"}},
		"login add": {{"Access", "database role"}},
		"login import": {
			{"Common flags", "from login password-file all overwrite target-login"},
			{"TLS of the source", "source-ca-file source-certificate-name trust-source-certificate allow-old-tls"},
		},
		"resize":  {{"Sizes", "memory cpu storage log-storage tempdb-storage backup-storage"}, growth},
		"restore": {{"What to restore", "database at backup archive"}, {"Where to restore it", "new-name replace"}},
		"scale":   {{"Replicas", "replicas async"}},
	}
}

// general follows the sections of each listed verb, as far as the verb has these flags.
func general() []section {
	return []section{{"Dry run and confirmation", "dry-run yes confirm reason"}, {"Waiting and output", "wait timeout quiet verbose output template"}}
}

// Group is a titled list of flags.
type Group struct {
	Title string
	Flags []*pflag.Flag
}

// Groups sorts the visible flags of a command, except the folded ones. Flags that no section names come last.
func Groups(cmd *cobra.Command, folded func(*pflag.Flag) bool) []Group {
	rest := Group{Title: "Flags"}
	cmd.InheritedFlags() // merges the parents' flags in
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && !folded(f) {
			rest.Flags = append(rest.Flags, f)
		}
	})
	var out []Group
	if own := sections()[rights.Path(cmd)]; own != nil {
		rest.Title = "Other flags"
		for _, s := range slices.Concat(own, general()) {
			g := Group{Title: s.title}
			for name := range strings.FieldsSeq(s.flags) {
				if i := slices.Index(rest.Flags, cmd.Flag(name)); i >= 0 {
					g.Flags = append(g.Flags, rest.Flags[i])
					rest.Flags = slices.Delete(rest.Flags, i, i+1)
				}
			}
			out = append(out, g)
		}
	}
	return slices.DeleteFunc(append(out, rest), func(g Group) bool { return len(g.Flags) == 0 })
}
