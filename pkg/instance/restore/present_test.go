//go:build linux

package restore

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/instancetest"
)

func TestBackUpFull_DoublesItsPauseUpToADay(t *testing.T) {
	t.Parallel()
	server, _ := instancetest.NewServer(t, t.TempDir())
	clock, _ := server.Clock.(*instancetest.Clock)
	var pauses []int
	minutes := 0

	j := &job{Restorer: New(server, Deps{BackUp: func(context.Context, string, chain.Kind, bool) (chain.Set, error) {
		pauses = append(pauses, minutes)
		minutes = 0

		return chain.Set{}, nil
	}})}
	want := []int{0, 10, 20, 40, 80, 160, 320, 640, 1280, 1440, 1440}
	for ; len(pauses) < len(want); minutes += 5 {
		if err := j.backUpFull(t.Context(), "orders"); err != nil {
			t.Fatal(err)
		}

		clock.JumpBy(5 * time.Minute)
	}

	if !slices.Equal(pauses, want) {
		t.Errorf("the pauses are %v minutes, want %v", pauses, want)
	}
}
