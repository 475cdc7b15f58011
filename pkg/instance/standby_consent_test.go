//go:build linux

package instance

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"filippo.io/age"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

// startPairWithoutHR starts a source with the databases orders and hr, and a standby that gets only orders.
func startPairWithoutHR(t *testing.T, excluded, listed []string) *instanceWithStandby {
	t.Helper()

	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}

	policy := &backup.Policy{
		Mode:               backup.ModeManaged,
		Archive:            lostArchive,
		Full:               backup.Never,
		Differential:       backup.Never,
		LogIntervalSeconds: 3600,
		RetentionDays:      30,
		Recipient:          key.Recipient().String(),
		Excluded:           excluded,
	}
	p := &instanceWithStandby{T: t, source: startNewServers(t, storetest.New(), 1, policy)}
	p.create("orders")
	p.create("hr")
	p.save()

	p.task = ag.RecoverTask{
		Step:  ag.RecoverRestore,
		Key:   ag.Password(key.String()),
		Store: &backup.Credentials{},
		From:  backup.Recovery{Archive: lostArchive, Follow: true, Databases: listed},
	}
	p.standby = startNewServers(t, p.source.store, 1, nil)
	p.until("the standby follows", func(r backup.RecoveryReport) bool {
		return r.Standby.State == backup.StandbyFollowing
	})

	return p
}

func TestCutover_LeavesADatabaseBehindOnlyWithAConsent(t *testing.T) {
	t.Parallel()

	released.CheckSince(t, "0.3.0", "cutover requests", func(_ *testing.T, r *released.Release) {
		r.Broken("any one is the consent to leave databases behind", "it must give them up")
	})

	for name, c := range map[string]struct {
		excluded, listed []string
		tooLittle        backup.Cutover
		consent          backup.Cutover
	}{
		"excluded from backups": {
			excluded:  []string{"hr"},
			tooLittle: backup.Cutover{Without: []string{"other"}, WithoutUnlisted: true},
			consent:   backup.Cutover{Without: []string{"HR"}},
		},
		"not listed":          {listed: []string{"orders"}, consent: backup.Cutover{WithoutUnlisted: true}},
		"the source has died": {excluded: []string{"hr"}, consent: backup.Cutover{AllowDataLoss: true}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			synctest.Test(t, func(t *testing.T) {
				p := startPairWithoutHR(t, c.excluded, c.listed)

				var running sync.WaitGroup
				ctx, cancel := context.WithCancel(t.Context())
				defer running.Wait()
				defer cancel()

				source := p.source.managers[0]
				closure := v1alpha1.Closure{ID: "closure-1", Stage: v1alpha1.ClosureFinal}
				running.Go(func() { source.closer.Loop(ctx) })
				source.applyClosedAnnotation(map[string]string{v1alpha1.AnnotationClosed: closure.String()})
				p.source.until("the last backups", func() bool {
					closing := source.closer.Report()

					return closing != nil && !closing.Finished.IsZero()
				})

				c.tooLittle.ID = "plain"
				c.tooLittle.Closure = closure.ID
				p.task.Cutover = &c.tooLittle
				got := p.until("the standby has decided", func(r backup.RecoveryReport) bool {
					return r.Standby.Opened || r.Standby.NeedsConsent
				}).Standby

				if got.Opened {
					t.Fatal("the standby has opened without hr")
				}

				if got.Request != "" {
					t.Error("the standby has accepted the request, so a plugin would close the source")
				}

				if !strings.Contains(got.Waiting, "--without hr") {
					t.Errorf("the command is missing in %q", got.Waiting)
				}

				if !slices.Equal(got.LeftBehind, []string{"hr"}) {
					t.Errorf("the standby names %q as left behind", got.LeftBehind)
				}

				c.consent.Closure = closure.ID
				p.open(c.consent)
				p.standby.expect(map[string]string{userDatabases: "1"})
			})
		})
	}
}
