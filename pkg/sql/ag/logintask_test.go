package ag

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"testing"
)

func TestPassword_IsInJSONAlone(t *testing.T) {
	t.Parallel()
	task := Task{
		ID:    "1",
		Login: &LoginTask{Name: "web", Password: "hidden-word", EarlierPasswords: []Password{"hidden-too"}},
	}
	var log strings.Builder
	slog.New(slog.NewJSONHandler(&log, nil)).Info("x", "password", task.Login.Password)
	slog.New(slog.NewTextHandler(&log, nil)).Info("x", "password", task.Login.Password)

	for _, printed := range []string{
		log.String(),
		fmt.Sprintf("%v %+v %#v", *task.Login, *task.Login, *task.Login),
		fmt.Sprintf("%s %q %x", task.Login.Password, task.Login.Password, task.Login.Password),
	} {
		if strings.Contains(printed, "hidden") ||
			strings.Contains(printed, "68696464") ||
			!strings.Contains(printed, "…") {
			t.Errorf("printed as %s", printed)
		}
	}

	text, err := json.Marshal(task)
	if err != nil {
		t.Fatal(err)
	}

	var got Task
	if err := json.Unmarshal(text, &got); err != nil || got.Login.Password != "hidden-word" {
		t.Errorf("the manager gets %+v, %v", got.Login, err)
	}
}
