package exit

import (
	"errors"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ExplainableCode returns the code, such as "Msg 976", of the first SQL Server error in err that the verb explain
// knows, or "". It takes the first because later errors of a batch often only say that the batch has failed.
func ExplainableCode(err error) string {
	serverErr, ok := errors.AsType[*ag.Error](err)
	if !ok {
		return ""
	}

	for _, number := range slices.Concat(serverErr.All, []int32{serverErr.Number}) {
		if entry, ok := reasons.ServerError(int(number)); ok {
			return entry.Code
		}
	}

	return ""
}
