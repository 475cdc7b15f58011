package controller

import (
	"os"
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

func TestTheReferenceNamesEveryFlag(t *testing.T) {
	t.Parallel()

	b, err := os.ReadFile("../../docs/internals/controller.md")
	if err != nil {
		t.Fatal(err)
	}

	text := string(b)
	o := Options{}
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	o.AddFlags(flags)
	flags.VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && !strings.Contains(text, "`--"+f.Name+"`") {
			t.Errorf("flag --%s is missing", f.Name)
		}
	})
}

func TestOptionsThatCannotWorkAreRefusedTogether(t *testing.T) {
	t.Parallel()
	none := func(string) string { return "" }
	o := DefaultOptions(none)
	o.LogLevel = "loud"
	o.OperatorPullPolicy = "Sometimes"
	o.LogFormat = "xml"
	o.Namespaces = []string{"a", " "}
	o.IdleInterval = 0

	err := o.Validate()
	if !contains(err, "--rest-interval", "--operator-image", "--operator-image-pull-policy", "--log-level",
		"--log-format", "--leader-election-namespace", "--watch-namespaces") {
		t.Errorf("%v", err)
	}

	good := DefaultOptions(func(k string) string {
		return map[string]string{"OPERATOR_IMAGE": "x", "POD_NAMESPACE": "y"}[k]
	})
	if err := good.Validate(); err != nil {
		t.Error(err)
	}
}
