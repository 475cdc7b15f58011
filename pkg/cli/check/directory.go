package check

import (
	"context"
	"errors"
	"strings"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// checkActiveDirectory lists the service principal names, and has each server look up its account.
func (ch *Checker) checkActiveDirectory(ctx context.Context, s *section, o server.Object) {
	const names = "service principal names"
	v := server.Of(o)

	st := *v.StatusFields().ActiveDirectory
	if st == nil {
		return
	}

	if len(st.ServicePrincipals) > 0 && !v.ForeignKeytab() { // that is among the problems
		s.addOK(names, "in the keytab: "+strings.Join(st.ServicePrincipals, ", "))
	}

	if len(st.MissingServicePrincipals) > 0 {
		s.addAdvice(CodeServicePrincipal, names, "not in the keytab: "+strings.Join(st.MissingServicePrincipals, ", "),
			"register those that clients use for the account, and add them to the keytab")
	}

	hasKeytab := len(st.ServicePrincipals) > 0 // its key version can be 0
	if ch.LookUpAccount == nil || !hasKeytab {
		return
	}

	pods := v.ReplicaNames()

	errs := make([]error, len(pods))
	var wg sync.WaitGroup
	for i, pod := range pods {
		wg.Go(func() { errs[i] = ch.LookUpAccount(ctx, v.Meta().Namespace, pod) })
	}

	wg.Wait()

	for i, err := range errs {
		switch row := "directory of " + pods[i]; {
		case err == nil:
			s.addOK(row, "SQL Server finds its account")
		case errors.Is(err, cluster.ErrManagersForbidden), errors.Is(err, cluster.ErrOldManager):
			s.addReadError(row, err)
		default:
			s.addWarning(CodeAccountLookUp, row, err.Error(), ch.Self.Name+" explain "+CodeAccountLookUp)
		}
	}
}
