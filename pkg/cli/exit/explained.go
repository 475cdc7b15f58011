package exit

import (
	"errors"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Explained returns the first error of SQL Server behind err that explain knows, such as "Msg 976", or "". Later errors
// of a batch often only say that it has failed.
func Explained(err error) string {
	e, ok := errors.AsType[*ag.Error](err)
	if !ok {
		return ""
	}

	for _, number := range slices.Concat(e.All, []int32{e.Number}) {
		if entry, ok := reasons.ServerError(int(number)); ok {
			return entry.Code
		}
	}

	return ""
}
