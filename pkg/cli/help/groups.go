package help

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/help/rights"
)

// section is a heading in the help of a verb. Its flags are names separated by spaces, the most used first.
type section struct{ title, flags string }

// sectionsByVerb returns the help sections of the verbs that have many flags.
func sectionsByVerb() map[string][]section {
	backups := section{
		title: "Backups",
		flags: "backup-store backup-secret backup-retention-days backup-full-schedule backup-differential-schedule " +
			"backup-log-interval keep-weekly keep-monthly keep-yearly backup-exclude backup-if-archive-exists backup-mode",
	}
	store := section{
		title: "Connection to the backup store",
		flags: "backup-endpoint backup-region backup-addressing-style backup-ca-configmap",
	}
	encryption := section{
		title: "Encryption",
		flags: "encrypt-backups encrypt-databases backup-recovery-public-key backup-recovery-key-secret",
	}
	growth := section{
		title: "Automatic volume expansion",
		flags: "max-storage max-log-storage max-tempdb-storage max-backup-storage",
	}
	server := []section{
		{
			title: "Server",
			flags: "image image-pull-secret image-pull-policy cpu-limit node-selector sa-secret deletion-protection",
		},
		{
			title: "Separate volumes",
			flags: "log-storage log-storage-class tempdb-storage tempdb-storage-class backup-storage " +
				"backup-storage-class",
		},
		growth, backups, store, encryption,
		{
			title: "Restore from backups",
			flags: "restore-from restore-secret backup-same-store recovery-key-file recovery-key-secret restore-at " +
				"restore-backup restore-database restore-jobs restore-follow",
		},
		{title: "Archive to restore from", flags: "restore-server restore-archive restore-ignore-archive"},
		{
			title: "Connection to the store to restore from",
			flags: "restore-endpoint restore-region restore-addressing-style restore-ca-configmap",
		},
	}
	operator := []section{
		{title: "Common flags", flags: "image registry image-pull-secret watch-namespaces monitoring"},
		{title: "Building the image", flags: "push create-pull-secret build-from architectures"},
		{title: "Controllers", flags: "replicas node-selector tolerations network-policy image-pull-policy log-level"},
	}

	return map[string][]section{
		"create ag": slices.Concat([]section{
			{
				title: "Common flags",
				flags: "accept-eula edition replicas async database memory cpu storage storage-class",
			},
			{title: "Availability group", flags: "witness readable contained preferred-primary durability profile"},
		}, server),
		"create instance": slices.Concat([]section{
			{title: "Common flags", flags: "accept-eula edition memory cpu storage storage-class"},
			{title: "Availability", flags: "move-on-node-loss restart-window restart-window-duration"},
		}, server),
		"install": slices.Concat(operator, []section{{
			title: "Installation",
			flags: "patch record force-conflicts preflight",
		}}),
		"upgrade": slices.Concat(operator, []section{{
			title: "Installation",
			flags: "patch record force-conflicts prune",
		}}),
		"backup configure": {backups, store, encryption},
		"backup create":    {{title: "Backup", flags: "database name keep-until"}},
		"backup download": {
			{title: "What to download", flags: "database to at backup replica archive"},
			{title: "Without a cluster", flags: "store endpoint region addressing-style ca-file recovery-key-file"},
		},
		"cutover": {
			{title: "Source", flags: "source-context source-namespace source-name"},
			{title: "Data loss", flags: "allow-data-loss without"},
		},
		"database add":  {{title: "Init scripts", flags: "init encoding"}},
		"database init": {{title: "Init scripts", flags: "again init encoding"}},
		"database import": {
			{title: "Database", flags: "database new-name certificate-secret enable-broker"},
			{title: "Import from an object store", flags: "source source-url source-secret path follow read-all"},
			{
				title: "Connection to the object store",
				flags: "source-endpoint source-region source-addressing-style source-ca-configmap",
			},
		},
		"failover": {
			{title: "Failover", flags: "to allow-data-loss without"},
			{title: "Without an operator", flags: "direct operator-namespace"},
		},
		"login add": {{title: "Access", flags: "database role grant"}},
		"login import": {
			{title: "Common flags", flags: "from login password-file all overwrite target-login"},
			{
				title: "TLS of the source",
				flags: "source-ca-file source-certificate-name trust-source-certificate allow-old-tls",
			},
		},
		"resize": {
			{title: "Sizes", flags: "memory cpu storage log-storage tempdb-storage backup-storage"},
			growth,
			{
				title: "New volumes",
				flags: "rebuild storage-class log-storage-class tempdb-storage-class backup-storage-class",
			},
		},
		"restore": {
			{title: "What to restore", flags: "database at backup archive"},
			{title: "Where to restore it", flags: "new-name replace"},
		},
		"scale": {{title: "Replicas", flags: "replicas async"}},
	}
}

// generalSections returns the sections that follow those of each verb in [sectionsByVerb].
func generalSections() []section {
	return []section{
		{title: "Dry run and confirmation", flags: "dry-run yes confirm reason"},
		{title: "Waiting and output", flags: "wait timeout quiet verbose output template"},
	}
}

// Group is a titled list of flags.
type Group struct {
	Title string
	Flags []*pflag.Flag
}

// Groups sorts the visible flags of a command into titled groups. It leaves out the flags for which isOmitted returns
// true. Flags that no section names come last.
func Groups(cmd *cobra.Command, isOmitted func(*pflag.Flag) bool) []Group {
	ungrouped := Group{Title: "Flags"}
	cmd.InheritedFlags() // merges the parents' flags into cmd.Flags()
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		if !flag.Hidden && !isOmitted(flag) {
			ungrouped.Flags = append(ungrouped.Flags, flag)
		}
	})

	var groups []Group
	if verbSections := sectionsByVerb()[rights.Path(cmd)]; verbSections != nil {
		ungrouped.Title = "Other flags"
		for _, section := range slices.Concat(verbSections, generalSections()) {
			group := Group{Title: section.title}
			for name := range strings.FieldsSeq(section.flags) {
				if i := slices.Index(ungrouped.Flags, cmd.Flag(name)); i >= 0 {
					group.Flags = append(group.Flags, ungrouped.Flags[i])
					ungrouped.Flags = slices.Delete(ungrouped.Flags, i, i+1)
				}
			}

			groups = append(groups, group)
		}
	}

	groups = append(groups, ungrouped)

	return slices.DeleteFunc(groups, func(g Group) bool { return len(g.Flags) == 0 })
}
