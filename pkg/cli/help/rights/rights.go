// Package rights lists the permissions of the Kubernetes API that each verb of the
// plugin needs. The help text, docs/reference/permissions.md and the roles in
// deploy/rbac come from this one table; tests/integration/cli compares it with the requests
// that the verbs really send. Begin with needsByVerb in table.go.
package rights

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Scope is where a permission is needed.
type Scope string

const (
	// InNamespace of the group or instance: a Role is enough.
	InNamespace Scope = "namespace"
	// InCluster needs a ClusterRole: cluster-scoped kinds, and -A.
	InCluster Scope = "cluster"
	// AtOperator is the namespace of the operator. Granted in the cluster, it would also cover all other applications.
	AtOperator Scope = "operator's namespace"
)

// Level is the ready-made role that holds a permission.
type Level string

const (
	// View reads and changes nothing.
	View Level = "view"
	// Operate changes groups and instances. It has no right on Secrets, but chooses what runs in pods that mount them.
	Operate Level = "operate"
	// Data logs in to the servers: a user with it can read the password of sa.
	Data Level = "data"
	// Install is the administrator of the cluster: roles can only be granted by who has them.
	Install Level = "install"
)

// Rule is one permission with its reason.
type Rule struct {
	Why string
	// Group of the API, "" for the core; Resource is plural, with its subresource.
	Group, Resource string
	Verbs           []string
	Scope           Scope
	// Optional permissions cost one line of the output when they are missing.
	Optional bool
	// At puts the permission into another ready-made role than that of its verb; empty
	// for the verb's own. It keeps Secrets out of the read-only roles.
	At Level
}

// Name is the resource as kubectl writes it: "pods/log", "deployments.apps".
func (r Rule) Name() string {
	name, subresource, hasSubresource := strings.Cut(r.Resource, "/")
	if r.Group != "" {
		name += "." + r.Group
	}

	if hasSubresource {
		name += "/" + subresource
	}

	return name
}

// String is the rule as the help shows it.
func (r Rule) String() string {
	note := ""
	if r.Scope != InNamespace {
		note = " (" + string(r.Scope) + ")"
	}

	if r.Optional {
		note += " (optional)"
	}

	return fmt.Sprintf("%s %s%s: %s", strings.Join(r.Verbs, ","), r.Name(), note, r.Why)
}

// Need is what one verb needs.
type Need struct {
	Level Level
	// None explains a verb without rules.
	None  string
	Rules []Rule
}

// Of returns the permissions that a command needs, or false if the table does not list the command.
func Of(cmd *cobra.Command) (Need, bool) { return Lookup(Path(cmd)) }

// Path is the command's words without the program's name: "create ag".
func Path(cmd *cobra.Command) string {
	var words []string
	for c := cmd; c != nil && c.HasParent(); c = c.Parent() {
		words = append(words, c.Name())
	}

	slices.Reverse(words)

	return strings.Join(words, " ")
}

// Lookup returns the permissions that the command with this [Path] needs. A command that the table does not list has
// the needs of its nearest listed parent.
func Lookup(path string) (Need, bool) {
	needs := needsByVerb()
	for path != "" {
		if need, ok := needs[path]; ok {
			return withVersionCheck(need), true
		}

		i := strings.LastIndexByte(path, ' ')
		if i < 0 {
			return Need{}, false
		}

		path = path[:i]
	}

	return Need{}, false
}

// withVersionCheck adds optional permissions to a verb of the level Operate. Before such a verb writes a request,
// it checks that the operator runs, and that its version fits. It then follows the status.
func withVersionCheck(need Need) Need {
	if need.Level == Operate {
		need.Rules = append(slices.Clone(need.Rules),
			findOperatorRule(), operatorOptionsRule(), statusNoticeRule(), laterPrimaryRule())
	}

	return need
}

// Paths lists the table's commands, sorted.
func Paths() []string {
	var out []string
	for p := range needsByVerb() {
		out = append(out, p)
	}

	slices.Sort(out)

	return out
}

// Union returns the rules of a ready-made role: all permissions in one scope that the plugin's verbs of the given
// levels need. It returns one rule for each resource, sorted by API group and resource.
func Union(scope Scope, levels ...Level) []Rule {
	type key struct{ group, resource string }
	verbsByResource := map[key]map[string]bool{}
	for _, need := range needsByVerb() {
		for _, rule := range need.Rules {
			// A rule has the level of its verb, unless rule.At names another one.
			if rule.Scope != scope || !slices.Contains(levels, cmp.Or(rule.At, need.Level)) {
				continue
			}

			resourceKey := key{group: rule.Group, resource: rule.Resource}
			if verbsByResource[resourceKey] == nil {
				verbsByResource[resourceKey] = map[string]bool{}
			}

			for _, verb := range rule.Verbs {
				verbsByResource[resourceKey][verb] = true
			}
		}
	}

	var out []Rule
	for resourceKey, verbs := range verbsByResource {
		rule := Rule{Group: resourceKey.group, Resource: resourceKey.resource, Scope: scope}
		for _, verb := range verbOrder() {
			if verbs[verb] {
				rule.Verbs = append(rule.Verbs, verb)
			}
		}

		out = append(out, rule)
	}

	slices.SortFunc(out, func(a, b Rule) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Resource, b.Resource))
	})

	return out
}

func verbOrder() []string {
	return []string{"get", "list", "watch", "create", "update", "patch", "delete"}
}

func rule(why, group, resource string, scope Scope, verbs ...string) Rule {
	return Rule{Why: why, Group: group, Resource: resource, Scope: scope, Verbs: verbs}
}

// optional returns the rule, marked as one without which the verb still works.
func optional(r Rule) Rule {
	r.Optional = true
	return r
}

// atLevel returns the rule, assigned to the ready-made role of this level instead of that of its verb.
func atLevel(level Level, r Rule) Rule {
	r.At = level
	return r
}

const (
	groups    = "sqlserveravailabilitygroups"
	instances = "sqlserverinstances"
	databases = "sqlserverdatabases"
	logins    = "sqlserverlogins"
	apps      = "apps"
	rbac      = "rbac.authorization.k8s.io"
)

func readGroup(verbs ...string) Rule {
	return rule("read the group", v1alpha1.Group, groups, InNamespace, verbs...)
}

func readInstance(verbs ...string) Rule {
	return rule("read the instance", v1alpha1.Group, instances, InNamespace, verbs...)
}

// reasonRule is for a verb that patches an object only to record --reason.
func reasonRule(resource string) Rule {
	return optional(rule("record --reason", v1alpha1.Group, resource, InNamespace, "patch"))
}
