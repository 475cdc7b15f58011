//go:build linux

package instance

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A promise that the disk does not take is not given; a truth that it does not take is
// acted on all the same.
func TestAuthority_WhenTheDiskTakesNothing(t *testing.T) {
	t.Parallel()

	dir := filepath.Join(t.TempDir(), "state")
	if err := os.Mkdir(dir, 0o770); err != nil {
		t.Fatal(err)
	}

	b := newManagerFixture(t, dir)
	ctx := context.Background()
	seal := managerapi.SealRequest{AGUID: b.m.Config.UID, Epoch: 9, Version: "100"}
	remove(t, dir)

	if a, err := (handler{b.m}).Seal(ctx, seal); err == nil || a.Sealed {
		t.Errorf("a seal was promised without a disk: %+v, %v", a, err)
	}

	if got := b.m.buildStatus().SealedEpoch; got != 0 {
		t.Errorf("sealed epoch %d", got)
	}

	if err := (handler{b.m}).Seen(ctx, managerapi.Seen{AGUID: b.m.Config.UID, Epoch: 6, Rule: 4}); err == nil {
		t.Error("the disk's failure was not told")
	}

	if got := b.m.guard.State().Persisted.Epoch; got != 6 {
		t.Errorf("epoch %d: what was heard is not acted on", got)
	}

	if err := os.Mkdir(dir, 0o770); err != nil {
		t.Fatal(err)
	}

	if a, err := (handler{b.m}).Seal(ctx, seal); err != nil || !a.Sealed {
		t.Fatalf("got %+v, %v", a, err)
	}

	again, err := volume.OpenState(dir, b.m.Config.UID)
	if err != nil {
		t.Fatal(err)
	}

	p := again.Get().Authority
	if p.Seal == nil {
		t.Fatalf("no seal is on the disk: %+v", p)
	}

	if p.Seal.Epoch != 9 {
		t.Errorf("the stored seal has epoch %d, want 9", p.Seal.Epoch)
	}

	if p.Epoch != 6 {
		t.Errorf("the stored epoch is %d, want 6", p.Epoch)
	}

	if p.CommitRuleNumber != 4 {
		t.Errorf("the stored rule is %d, want 4", p.CommitRuleNumber)
	}
}

func TestFailsafe_AnswersByWhatTheOwnServerFollows(t *testing.T) {
	t.Parallel()

	asker := ag.Run{Replica: "ag1-1", PodUID: "pod-1", Nonce: "n"}
	tests := []struct {
		name   string
		change func(b *managerFixture, reading *local.State, r *managerapi.FailsafeRequest)
		want   bool
		reason string
	}{
		{
			name:   "a secondary of the asker",
			change: func(*managerFixture, *local.State, *managerapi.FailsafeRequest) {},
			want:   true,
			reason: "",
		},
		{
			name:   "a secondary that lost its primary",
			change: func(_ *managerFixture, l *local.State, _ *managerapi.FailsafeRequest) { l.Primary = "" },
			want:   true,
			reason: "",
		},
		{
			name: "a secondary of another primary",
			change: func(_ *managerFixture, l *local.State, _ *managerapi.FailsafeRequest) {
				l.Primary = "AG1-2"
			},
			want:   false,
			reason: "follows AG1-2",
		},
		{
			name: "a resolving replica, whatever it says of a primary",
			change: func(_ *managerFixture, l *local.State, _ *managerapi.FailsafeRequest) {
				l.Role = ag.RoleResolving
				l.Primary = "AG1-0"
			},
			want:   true,
			reason: "",
		},
		{
			name:   "a PRIMARY itself",
			change: func(_ *managerFixture, l *local.State, _ *managerapi.FailsafeRequest) { l.Role = ag.RolePrimary },
			want:   false,
			reason: "PRIMARY itself",
		},
		{
			name:   "another resource",
			change: func(_ *managerFixture, _ *local.State, r *managerapi.FailsafeRequest) { r.AGUID = "other" },
			want:   false,
			reason: "another resource",
		},
		{
			name:   "another group",
			change: func(_ *managerFixture, _ *local.State, r *managerapi.FailsafeRequest) { r.GroupID = "other" },
			want:   false,
			reason: "another group",
		},
		{
			name: "an epoch below the seal",
			change: func(b *managerFixture, _ *local.State, _ *managerapi.FailsafeRequest) {
				_, err := (handler{b.m}).Seal(context.Background(), managerapi.SealRequest{
					AGUID:   b.m.Config.UID,
					Epoch:   9,
					Version: "100",
				})
				if err != nil {
					b.t.Fatal(err)
				}
			},
			want:   false,
			reason: "sealed below epoch 9",
		},
		{
			name: "an epoch below what was heard",
			change: func(b *managerFixture, _ *local.State, _ *managerapi.FailsafeRequest) {
				if err := (handler{b.m}).Seen(context.Background(), managerapi.Seen{
					AGUID: b.m.Config.UID,
					Epoch: 8,
				}); err != nil {
					b.t.Fatal(err)
				}
			},
			want:   false,
			reason: "epoch 8 was seen already",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			b := newManagerFixture(t, t.TempDir())
			reading := local.State{
				Role:    ag.RoleSecondary,
				GroupID: "GROUP-1",
				Primary: "AG1-1",
			}
			r := managerapi.FailsafeRequest{AGUID: b.m.Config.UID, GroupID: "group-1", Epoch: 5, Holder: asker}
			tt.change(b, &reading, &r)
			b.m.View.RecordReading(reading)

			a, err := (handler{b.m}).Failsafe(context.Background(), r)
			if err != nil || a.Granted != tt.want || !strings.Contains(a.Reason, tt.reason) {
				t.Errorf("got %+v, %v", a, err)
			}

			ago := b.m.buildStatus().LastFailsafeAgo
			if answered := ago >= 0 && ago < time.Minute; answered != tt.want {
				t.Errorf("status says that it was last answered %s ago", ago)
			}
		})
	}
}
