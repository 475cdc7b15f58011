package cli

import (
	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
)

// discardControllerRuntimeLogs keeps controller-runtime from writing to the terminal. Without a logger, that library
// prints a complaint after 30 seconds.
//
// Its logger is global and can be set only once. So it is set here, for the plugin's verbs, and not for the operator,
// nor for a verb that runs within another one. The logger of klog can be set again, so main sets it.
func discardControllerRuntimeLogs(s *iostreams.IOStreams) {
	if !s.Process {
		return
	}

	log.SetLogger(logr.Discard())
}
