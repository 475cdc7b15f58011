//go:build linux

package restore

import (
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
)

func TestCheck(t *testing.T) {
	t.Parallel()
	const gib = 1 << 30
	version := backup.ObstacleVersion
	certificate := backup.ObstacleCertificate
	space := backup.ObstacleSpace

	const data, logs, backups = v1alpha1.VolumeData, v1alpha1.VolumeLog, v1alpha1.VolumeBackup
	free := func(t *Target, kind v1alpha1.VolumeKind, bytes int64) {
		t.Volumes[kind] = spool.Space{Total: 100 * gib, Free: bytes}
	}
	for name, x := range map[string]struct {
		change func(*chain.Set, *Target)
		want   []backup.ObstacleReason
	}{
		"all is well":     {change: func(*chain.Set, *Target) {}, want: nil},
		"an older backup": {change: func(s *chain.Set, _ *Target) { s.Version = "15.0.1.1" }, want: nil},
		"a later update":  {change: func(s *chain.Set, _ *Target) { s.Version = "16.0.9999.1" }, want: nil},
		"a later version": {
			change: func(s *chain.Set, _ *Target) { s.Version = "17.0.1.1" },
			want:   []backup.ObstacleReason{version},
		},
		"a known certificate": {change: func(s *chain.Set, _ *Target) { s.TDE = "AB" }, want: nil},
		"TDE on Express": {
			change: func(s *chain.Set, t *Target) {
				s.TDE = "ab"
				t.Edition = "Express Edition (64-bit)"
			},
			want: []backup.ObstacleReason{version},
		},
		"large on Express": {
			change: func(s *chain.Set, t *Target) {
				s.DatabaseBytes = 0
				s.RawBytes = 11 * gib
				t.Edition = "Express"
			},
			want: []backup.ObstacleReason{version},
		},
		"large files on Express": {
			change: func(s *chain.Set, t *Target) {
				s.RawBytes = 3 * gib
				t.Edition = "Express"
			},
			want: []backup.ObstacleReason{version},
		},
		"a large log on Express": {
			change: func(s *chain.Set, t *Target) {
				s.LogBytes = 10 * gib
				s.RawBytes = 11 * gib
				t.Edition = "Express"
			},
			want: nil,
		},
		"just enough space": {change: func(_ *chain.Set, t *Target) { free(t, data, 33*gib) }, want: nil},
		"a byte too little": {
			change: func(_ *chain.Set, t *Target) { free(t, data, 33*gib-1) },
			want:   []backup.ObstacleReason{space},
		},
		"just enough on three volumes": {
			change: func(_ *chain.Set, t *Target) {
				free(t, data, 33*gib/2)
				free(t, logs, 6*gib)
				free(t, backups, 11*gib)
			},
			want: nil,
		},
		"a small log volume": {
			change: func(_ *chain.Set, t *Target) { free(t, logs, 6*gib-1) },
			want:   []backup.ObstacleReason{space},
		},
		"a small backup volume": {
			change: func(_ *chain.Set, t *Target) { free(t, backups, 11*gib-1) },
			want:   []backup.ObstacleReason{space},
		},
		"everything at once": {
			change: func(s *chain.Set, t *Target) {
				s.Version = "17.0"
				s.Encryptor = "cd"
				t.Volumes[data] = spool.Space{}
			},
			want: []backup.ObstacleReason{version, certificate, space},
		},
	} {
		set := chain.Set{
			Kind:          chain.Full,
			Version:       "16.0.1.1",
			DatabaseBytes: 20 * gib,
			LogBytes:      5 * gib,
			Files:         []chain.File{{Bytes: 10 * gib}},
		}
		target := Target{
			Site:         &spool.Site{},
			Version:      "16.0.4225.2",
			Edition:      "Developer Edition (64-bit)",
			Certificates: []string{"ab"},
			Volumes:      spool.Volumes{data: {Total: 100 * gib, Free: 50 * gib}},
		}
		x.change(&set, &target)

		var got []backup.ObstacleReason
		for _, o := range Check([]chain.Step{{Set: set}, {Set: set}}, target) {
			got = append(got, o.Reason)
		}

		if !slices.Equal(got, x.want) {
			t.Errorf("%s: got %v, want %v", name, got, x.want)
		}
	}
}

func TestMeter_TheTimeLeftFollowsThePace(t *testing.T) {
	t.Parallel()
	now := time.Unix(0, 0)
	m := progressMeter{now: func() time.Time { return now }}
	steps := slices.Repeat([]chain.Step{{Set: chain.Set{Kind: chain.Log, Files: []chain.File{{Bytes: 1000}}}}}, 100)
	m.startAttempt(backup.RestoreReport{}, steps, 50) // after a restart, only this attempt's pace counts
	now = now.Add(100 * time.Second)
	m.recordStep(60, false, 0)

	answer := m.progressAnswer()
	if left := answer.Restore.SecondsLeft; left < 399 || left > 402 {
		t.Errorf("10 steps took 100 s and 40 are left: got %d s left, want about 400", left)
	}

	if answer.Restore.Bytes != 60000 {
		t.Errorf("got %d restored bytes, want 60000", answer.Restore.Bytes)
	}

	if answer.Percent < 59 || answer.Percent > 60 {
		t.Errorf("got %d %%, want 59 or 60", answer.Percent)
	}
}
