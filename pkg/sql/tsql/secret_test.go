package tsql_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

func TestSecret_DoesNotAppearHoweverItIsPrinted(t *testing.T) {
	t.Parallel()

	s := tsql.SetLoginPassword("app", "hidden-word")
	if !strings.Contains(s.Text(), "hidden-word") {
		t.Fatalf("the server would not get the password: %s", s.Text())
	}

	var log strings.Builder
	slog.New(slog.NewJSONHandler(&log, nil)).Info("x", "statement", s, "in", struct{ S tsql.Secret }{s})
	slog.New(slog.NewTextHandler(&log, nil)).Info("x", "statement", s)

	text, err := json.Marshal(struct{ S tsql.Secret }{s})
	if err != nil {
		t.Fatal(err)
	}

	for _, printed := range []string{
		fmt.Sprint(s), fmt.Sprintf("%s %v %+v %#v %q %x %d", s, s, s, s, s, s, s), fmt.Sprint(&s),
		fmt.Sprintf("%+v %#v", struct{ s tsql.Secret }{s}, []tsql.Secret{s}),
		fmt.Errorf("run %v", s).Error(),
		log.String(),
		string(text),
	} {
		if strings.Contains(printed, "hidden") || strings.Contains(printed, "68696464") {
			t.Errorf("printed as %s", printed)
		}
	}
}
