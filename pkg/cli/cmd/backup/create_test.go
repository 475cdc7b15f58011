package backup_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

func TestCreate_PrintsOnlyWhatTheOperatorHasChecked(t *testing.T) {
	t.Parallel()

	const stored = "in the store, from sales-0: orders and 2 more"

	report := map[string]any{
		"stored": []any{map[string]any{"replica": "sales-0", "names": []any{"orders"}, "count": int64(3)}},
		"leftOut": []any{
			map[string]any{"replica": "sales-0", "names": []any{"hr"}, "count": int64(1), "why": "it is OFFLINE"},
		},
	}

	for name, c := range map[string]struct {
		flags, result, message string
		report                 map[string]any
		code                   exit.Code
		says                   []string
	}{
		"a success": {
			result: v1alpha1.RequestDone,
			report: report,
			says:   []string{stored, "left out on sales-0: hr (it is OFFLINE)"},
		},
		"a named backup": {
			flags:  " --name old --keep-until 2099-01-01",
			result: v1alpha1.RequestDone,
			report: report,
			says:   []string{"backup old is kept until 2099-01-01", stored},
		},
		"a success without a report": {
			result: v1alpha1.RequestDone,
			says:   []string{"does not say which databases it has"},
		},
		"a failure": {
			result:  v1alpha1.RequestFailed,
			message: "no backup of crm",
			report:  report,
			code:    exit.Unexpected,
			says:    []string{stored, "no backup of crm"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := cluster(t, policy())
			a.React(func(_ string, u *unstructured.Unstructured) {
				request, err := v1alpha1.ParseRequest(u.GetAnnotations()[v1alpha1.AnnotationRequest])
				if err != nil {
					t.Error(err)
					return
				}

				answer := map[string]any{"id": request.ID, "result": c.result, "message": c.message}
				if c.report != nil {
					answer["backup"] = c.report
				}

				set(t, u, answer, "status", "lastRequest")
			})

			o := run(t, a, "backup create sales"+c.flags).want(t, c.code, c.says...)
			if strings.Contains(o.out+o.errOut, "every database") {
				t.Errorf("got %+v", o)
			}
		})
	}
}
