package cli

import (
	"flag"
	"strconv"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
)

// discardControllerRuntimeLogs keeps controller-runtime from writing to the terminal. Without a logger, that library
// prints a complaint after 30 seconds.
//
// Its logger is global and can be set only once. So only the plugin's verbs call this, and not the operator. The logger
// of klog can be set again, so main sets that one.
func discardControllerRuntimeLogs(s *iostreams.IOStreams) {
	if !s.IsProcessStreams { // This verb runs within another one, not on the streams of the process.
		return
	}

	log.SetLogger(logr.Discard())
}

// maxClientLogLevel shows the address and the status of each request. Above it, client-go also prints headers and
// bodies, which hold tokens and the content of Secrets.
const maxClientLogLevel = 6

// setClientLogLevel makes client-go log to standard error, unless the level is 0.
func setClientLogLevel(s *iostreams.IOStreams, level int) error {
	if level < 0 || level > maxClientLogLevel {
		return exit.Errorf(exit.Usage, "use 6 to see each request; a higher level would print the content of Secrets",
			"--client-log-level must be 0 to %d, got %d", maxClientLogLevel, level)
	}

	if level == 0 {
		return nil
	}

	klog.SetLogger(textlogger.NewLogger(textlogger.NewConfig(textlogger.Verbosity(level), textlogger.Output(s.ErrOut))))

	// klog has a level of its own in front of the logger, and offers it only as a flag.
	var klogFlags flag.FlagSet
	klog.InitFlags(&klogFlags)

	return klogFlags.Set("v", strconv.Itoa(level))
}
