package engine_test

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// A copy goes on only from a point that is in the primary's log still. What both agree on ends
// where their branches part.
func TestWhetherTheLogOfAPrimaryReachesBackToACopy(t *testing.T) {
	t.Parallel()
	first := engine.Fork{ID: engine.GUID{1}}
	second := engine.Fork{ID: engine.GUID{2}, Start: 31, Before: 30}

	third := engine.Fork{ID: engine.GUID{3}, Start: 26, Before: 25}
	volume := func(image engine.LSN, end engine.LSN, forks ...engine.Fork) *engine.Disk {
		return &engine.Disk{Databases: []*engine.DiskDatabase{{
			State: &engine.DatabaseState{ID: 5, Name: "db"},
			Image: &engine.Image{LSN: image, Forks: forks},
			Log:   []*engine.LogRecord{{LSN: end}},
		}}}
	}
	for name, tt := range map[string]struct {
		primary, copied *engine.Disk
		want            bool
	}{
		"a copy that is merely behind": {
			primary: volume(20, 40, first, second),
			copied:  volume(10, 30, first),
			want:    true,
		},
		"a copy that ends before the primary's log begins": {
			primary: volume(35, 40, first, second),
			copied:  volume(10, 30, first),
			want:    false,
		},
		"a copy on another branch, parted within the log": {
			primary: volume(20, 40, first, second),
			copied:  volume(10, 50, first, third),
			want:    true,
		},
		"a copy on another branch, parted before the log begins": {
			primary: volume(28, 40, first, second),
			copied:  volume(10, 50, first, third),
			want:    false,
		},
		"a copy on another branch whose own log begins later": {
			primary: volume(20, 40, first, second),
			copied:  volume(27, 50, first, third),
			want:    false,
		},
		"a copy of another database": {
			primary: volume(20, 40, first),
			copied:  volume(10, 50, third),
			want:    false,
		},
		"a blank volume": {
			primary: volume(20, 40, first),
			copied:  engine.NewDisk(),
			want:    false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			if got := tt.primary.LogReaches("db", tt.copied); got != tt.want {
				t.Errorf("the log reaches back: %v, want %v", got, tt.want)
			}
		})
	}
}
