package create

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
)

// validatePreferred refuses a preferred primary that is not a synchronous replica, because the operator
// switches over only to those.
func (o groupOptions) validatePreferred() error {
	var synchronous []string
	for i := range o.Replicas - o.Async {
		synchronous = append(synchronous, fmt.Sprintf("%s-%d", o.Name, i))
	}

	for _, name := range o.Preferred {
		if !slices.Contains(synchronous, name) {
			return exit.Errorf(exit.Usage, "choose from "+strings.Join(synchronous, ", "),
				"--preferred-primary must name a synchronous replica, got %q", name)
		}
	}

	return nil
}
