package gitops_test

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/gitops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

func markedGroup(marks string) *v1alpha1.SQLServerAvailabilityGroup {
	group := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: marked(marks).ObjectMeta}
	group.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, 3)

	return group
}

func ownerNote(command string, object client.Object) string {
	return gitops.NameOwners([]advice.Step{advice.Do("Do it", command)}, object)[0].Owner
}

func TestNameOwners_KnowsEveryCommandThatAdviceBuildsForAnObject(t *testing.T) {
	t.Parallel()

	staysOrChangesNothing := []string{"Describe", "RemoveAnnotation", "RemoveStatusFields"}
	meta := marked(kustomization).ObjectMeta

	for kind, object := range map[string]client.Object{
		"sqlag":             &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: meta},
		"sqlserverinstance": &v1alpha1.SQLServerInstance{ObjectMeta: meta},
		"sqldb":             &v1alpha1.SQLServerDatabase{ObjectMeta: meta},
		"sqllogin":          &v1alpha1.SQLServerLogin{ObjectMeta: meta},
	} {
		for method, build := range reflect.ValueOf(advice.On("prod", kind, "web")).Methods() {
			args := slices.Repeat([]reflect.Value{reflect.ValueOf("x")}, build.Type().NumIn())
			command := build.Call(args)[0].String()

			namesFlux := strings.HasPrefix(ownerNote(command, object), "Flux (Kustomization flux/apps) manages web")
			if namesFlux == slices.Contains(staysOrChangesNothing, method.Name) {
				t.Errorf("%s names Flux: %t", command, namesFlux)
			}
		}
	}
}

// A verb cannot change the spec of a server without declaring that in its plan, so the calls show all such verbs.
func TestNameOwners_KnowsEveryVerbThatChangesTheSpecOfAServer(t *testing.T) {
	t.Parallel()

	plansServerSpec := regexp.MustCompile(`\.PlanServerSpec\(|\.PlanSpec\(\w+, \w+\.(Group|Instance)\b`)
	group := markedGroup(kustomization)
	found := 0

	files, _ := filepath.Glob("../../cmd/*/*.go")
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		if !plansServerSpec.Match(text) {
			continue
		}

		found++

		// The name of a file begins with its subcommand, if the verb has any.
		verb := filepath.Base(filepath.Dir(file))
		subcommand, _, _ := strings.Cut(strings.TrimSuffix(filepath.Base(file), ".go"), "_")

		const args = " web --source-url URL"

		command := "kubectl mssql " + verb
		if ownerNote(command+args, group) == "" && ownerNote(command+" "+subcommand+args, group) == "" {
			t.Errorf("%s changes the spec of a server: add its verb to effectOfPlugin", file)
		}
	}

	if found == 0 {
		t.Error("no verb was found")
	}
}

func TestNameOwners_SaysOnlyWhatTheToolUndoes(t *testing.T) {
	t.Parallel()

	const (
		argo     = "manager:argocd-controller"
		annotate = "kubectl annotate sqlag web a=b -n prod"
		patch    = `kubectl patch sqlag web -n prod --type merge -p '{}'`
	)

	for _, c := range []struct{ marks, command, want string }{
		{marks: "", command: patch},
		{marks: argo, command: patch, want: "Argo CD manages web: its next sync"},
		{marks: release, command: patch, want: "Make the same change in the chart or its values"},
		{marks: argo, command: annotate},
		{marks: kustomization, command: annotate, want: "--field-manager=mssql-plugin"},
		{marks: kustomization + "annotation:kustomize.toolkit.fluxcd.io/ssa=merge", command: annotate},
		{marks: kustomization + "label:kustomize.toolkit.fluxcd.io/ssa=Ignore", command: patch, want: "only while"},
		{marks: kustomization, command: "kubectl edit secret web -n prod"},
		{marks: kustomization, command: "kubectl edit sqlag other -n prod"},
		{marks: kustomization, command: "kubectl mssql fence off web web-1 -n prod"},
		{marks: kustomization, command: "kubectl mssql scale web --replicas 3 -n prod"},
		{marks: kustomization, command: "kubectl mssql scale web --replicas 4 -n prod", want: "in Git"},
		{marks: kustomization, command: "kubectl-mssql resize web --cpu CPU -n prod", want: "in Git"},
	} {
		got := ownerNote(c.command, markedGroup(c.marks))
		if !strings.Contains(got, c.want) || (c.want == "" && got != "") {
			t.Errorf("%s with %q: %q, want %q", c.command, c.marks, got, c.want)
		}
	}
}
