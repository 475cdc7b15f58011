package docgen

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/cmd/generate/toc"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/help/rights"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// Permissions returns the text of docs/reference/permissions.md: the ready-made roles with their verbs, and the
// permissions of the operator.
func Permissions(root *cobra.Command) string {
	var b strings.Builder
	b.WriteString(Notice + `# Permissions

The page of [each verb](#verbs), or command of the plugin, lists the Kubernetes permissions that you need to run it, and
where you need them. If you lack a permission marked optional, the command still works, but omits one line of its output.
[deploy/rbac](../../deploy/rbac) has ready-made roles with these permissions. [Security](../concepts/security.md) says what else a user with such a role can gain.

| Role | For | Also gives |
| --- | --- | --- |
| ` + "`kubectl-mssql-view`" + ` | verbs that change nothing | specs, logs and HTTP GET of all pods in the namespace |
| ` +
		"`kubectl-mssql-operate`" +
		` | also the verbs that change groups and instances | sa and every Secret of the namespace, through the image and the variables of a server |
| ` + "`kubectl-mssql-data`" + ` | also ` + "`sql`" +
		` and the other verbs that connect to the servers | sa and every Secret of the namespace, directly |

To give a user one of these roles, create a RoleBinding in the namespace of the groups. Each role comes with two
extra roles, which only add optional lines to the output. With NAME as the role's name from the table,
bind ` + "`NAME-cluster`" + ` with a ClusterRoleBinding, and ` + "`NAME-operator`" +
		` with a RoleBinding in the operator's namespace.

` + "`install`, `upgrade` and `uninstall`" +
		` need cluster-admin, because they manage the operator's roles, and Kubernetes lets you grant only permissions that you have.
Only ` + "`database import`" + ` needs ` + "`pods/exec`" +
		`, and only to send files from your machine. No ready-made role has it:
[grant it for the pods of one server](../tasks/import-a-database.md#from-your-machine).

## Verbs

The table lists each verb under the least powerful role that can run it.

`)

	writeVerbsByRole(&b, root)

	b.WriteString("\n## The operator\n")

	writeOperatorPermissions(&b)

	return toc.Add(b.String())
}

// writeOperatorPermissions writes a table of the operator's permissions for each place in which it has some.
func writeOperatorPermissions(b *strings.Builder) {
	for _, set := range manifests.Permissions() {
		fmt.Fprintf(b, "\n### %s\n\n| Verbs | Resources | Why |\n| --- | --- | --- |\n", set.Where)

		for _, rule := range set.Rules {
			var names []string
			for _, resource := range rule.Resources {
				names = append(names, "`"+rights.Rule{Group: rule.Groups[0], Resource: resource}.Name()+"`")
			}

			fmt.Fprintf(
				b, "| %s | %s | %s |\n", strings.Join(rule.Verbs, ", "), strings.Join(names, ", "),
				escapeCell(rule.Why),
			)
		}
	}
}

// writeVerbsByRole writes a table of the roles, with a link to the permissions of each verb that needs the role. Each
// link has an anchor, so that an address such as permissions.md#kubectl-mssql-status leads to it.
func writeVerbsByRole(b *strings.Builder, root *cobra.Command) {
	links := map[rights.Level][]string{}
	for _, page := range Pages(root) {
		if page.Need == nil || len(page.Need.Rules) == 0 {
			continue
		}

		link := fmt.Sprintf("<a id=%q></a>[%s](cli/%s.md#permissions)",
			toc.Anchor(page.Path), strings.TrimPrefix(page.Path, "kubectl mssql "), referencePageName(page.Path))
		links[page.Need.Level] = append(links[page.Need.Level], link)
	}

	b.WriteString("| Role | Verbs |\n| --- | --- |\n")

	for _, level := range []rights.Level{rights.View, rights.Operate, rights.Data} {
		fmt.Fprintf(b, "| `kubectl-mssql-%s` | %s |\n", level, strings.Join(links[level], ", "))
	}

	fmt.Fprintf(b, "| `cluster-admin` | %s |\n", strings.Join(links[rights.Install], ", "))
}

// Roles returns the files of deploy/rbac by name, one for each level of access. Each file has three ClusterRoles: for
// the namespace of the groups, for the cluster, and for the namespace of the operator.
func Roles() (map[string]string, error) {
	levels := map[string][]rights.Level{
		"view":    {rights.View},
		"operate": {rights.View, rights.Operate},
		"data":    {rights.View, rights.Operate, rights.Data},
	}
	out := map[string]string{}
	for name, included := range levels {
		roles := []*rbacv1.ClusterRole{
			clusterRole("kubectl-mssql-"+name, rights.Union(rights.InNamespace, included...)),
			clusterRole("kubectl-mssql-"+name+"-cluster", rights.Union(rights.InCluster, included...)),
			clusterRole("kubectl-mssql-"+name+"-operator", rights.Union(rights.AtOperator, included...)),
		}
		var b strings.Builder
		b.WriteString("# Generated from the command tree by `make generate`; do not edit.\n")
		b.WriteString("# Bind the first with a RoleBinding in the namespace of the groups, " +
			"the second with a ClusterRoleBinding,\n")
		b.WriteString("# and the third with a RoleBinding in the namespace of the operator. What they give: " +
			"docs/concepts/security.md.\n")

		for _, role := range roles {
			text, err := yaml.Marshal(role)
			if err != nil {
				return nil, fmt.Errorf("write the role %s: %w", role.Name, err)
			}

			b.WriteString("---\n" + string(text))
		}

		out[name+".yaml"] = b.String()
	}

	return out, nil
}

// clusterRole returns a ClusterRole with the given rules and the plugin's labels.
func clusterRole(name string, rules []rights.Rule) *rbacv1.ClusterRole {
	role := &rbacv1.ClusterRole{
		TypeMeta: metav1.TypeMeta{APIVersion: rbacv1.SchemeGroupVersion.String(), Kind: "ClusterRole"},
		ObjectMeta: metav1.ObjectMeta{
			Name: name,
			Labels: map[string]string{
				manifests.LabelPart:           manifests.LabelPartValue,
				"app.kubernetes.io/component": "plugin",
			},
		},
	}
	for _, rule := range rules {
		role.Rules = append(role.Rules, rbacv1.PolicyRule{
			APIGroups: []string{rule.Group},
			Resources: []string{rule.Resource},
			Verbs:     rule.Verbs,
		})
	}

	return role
}
