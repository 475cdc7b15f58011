//go:build linux

package backups

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// claim returns what the primary says about a database.
func (w *world) claim(database string) backup.Restorable {
	w.t.Helper()

	all := w.primary().Restorable()

	i := slices.IndexFunc(all, func(r backup.Restorable) bool { return r.Database == database })
	if i < 0 {
		w.t.Fatalf("%s is left out: %+v", database, all)
	}

	return all[i]
}

// listedWindows returns the windows that backup list gets for a database.
func (w *world) listedWindows(database string) []backup.Window {
	w.t.Helper()

	answer := httptest.NewRecorder()
	w.primary().ServeTimeline(answer, httptest.NewRequest(http.MethodGet, "/?database="+database, nil))

	var listing backup.Listing
	if err := json.Unmarshal(answer.Body.Bytes(), &listing); err != nil || len(listing.Databases) != 1 {
		w.t.Fatalf("%v in %s", err, answer.Body)
	}

	return listing.Databases[0].Windows
}

func TestRestorable_AnUploadDoesNotRenewAChainThatIsGone(t *testing.T) {
	for name, damage := range map[string]func(*world){
		"the bucket is emptied": func(w *world) {
			for _, key := range w.store.Keys() {
				w.store.Remove(key)
			}
		},
		"the full backup is deleted": func(w *world) { w.lose(w.ofKind(chain.Full)[0], "/data/") },
		"a log backup is deleted":    func(w *world) { w.lose(w.ofKind(chain.Log)[2], "") },
	} {
		for _, replicas := range []int{0, 2} {
			t.Run(name, func(t *testing.T) {
				inWorld(t, setup{replicas: replicas}, func(w *world) {
					w.ready("orders")
					w.writeFor(4*time.Minute+30*time.Second, "orders")

					before := w.claim("orders")
					damagedAt := time.Now()
					damage(w)
					w.write("orders")

					w.until("a data backup follows the next log backup", w.policy.LogInterval(), func() bool {
						claim := w.claim("orders")
						if claim.From.Equal(before.From) && claim.SavedUntil.After(damagedAt) {
							w.t.Fatalf("the claim was renewed: %+v", claim)
						}

						return claim.From.After(damagedAt) && claim.LiveLog
					})

					w.writeFor(w.policy.LogInterval(), "orders")
					w.problem(time.Second, backup.SeverityNote, reasonObjectsLost,
						"backups of orders are gone", "and 2000-01-01T00:05:00Z")

					claim := w.claim("orders")
					w.restorable("orders", claim.From, claim.Until)

					if _, found := w.store.Peek(infoKey); !found {
						t.Error("archive.json was not written again")
					}
				})
			})
		}
	}
}

func TestRestorable_DoesNotBeginWithABackupThatIsGone(t *testing.T) {
	for name, notice := range map[string]func(*world){
		"the next log backup": func(w *world) { w.writeFor(w.policy.LogInterval()+time.Second, "orders") },
		"the periodic check":  func(*world) { time.Sleep(fileCheckInterval + time.Minute) },
		"a listing":           func(w *world) { w.listedWindows("orders") },
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				n := w.ready("orders")
				w.writeFor(2*time.Minute, "orders")

				if _, err := n.BackUp(w.t.Context(), "orders", chain.Full, false); err != nil {
					w.t.Fatal(err)
				}

				w.writeFor(15*time.Minute, "orders")
				w.caughtUp(2 * time.Minute)

				oldest := w.sets("orders")[0]
				w.lose(oldest, "/data/")
				notice(w)

				w.until(
					"the start moves",
					time.Second,
					func() bool { return w.claim("orders").From.After(oldest.Finish) },
				)
				w.restorable("orders", w.claim("orders").From)
				w.wantData("orders", "FF")
			})
		})
	}
}

func TestRestorable_StandsStillWhileADatabaseIsOffline(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.ready("orders", "crm")
		time.Sleep(2*time.Minute + 10*time.Second)

		committed := w.write("orders")
		n.sql("ALTER DATABASE orders SET OFFLINE")
		w.writeFor(3*time.Minute, "crm")

		claim := w.claim("orders")
		if claim.LiveLog || claim.State != rules.StateOffline || !claim.SavedUntil.Before(committed) {
			t.Errorf("a commit at %s is in no backup: %+v", committed, claim)
		}

		w.restorable("orders", claim.From, n.summary().Until)

		if windows := w.listedWindows("orders"); windows[len(windows)-1].LiveLog {
			t.Errorf("the listing counts on the live log: %+v", windows)
		}
	})
}

func TestRestorable_AnIdleDatabaseReachesNow(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.ready("orders")
		time.Sleep(20 * time.Minute)

		claim := w.claim("orders")
		if !claim.LiveLog || time.Since(claim.SavedUntil) > surveyInterval+idleTick {
			t.Errorf("%+v", claim)
		}

		if windows := w.listedWindows("orders"); len(windows) != 1 || !windows[0].LiveLog {
			t.Errorf("the listing does not reach now: %+v", windows)
		}
	})
}

func TestRestorable_EndsWithTheStoreAfterALogBackupOfOtherSoftware(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.policy.LogIntervalSeconds = 300
		n := w.ready("orders")
		time.Sleep(time.Minute)
		w.write("orders")
		n.sql("BACKUP LOG orders TO " + w.elsewhere("log"))

		w.until("the live log is given up", surveyInterval+idleTick, func() bool { return !w.claim("orders").LiveLog })
		w.restorable("orders", n.summary().Until)
	})
}

func TestRestorable_NeverMovesBackwardInADayOfBackups(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.policy.Differential = "*/7 * * * *"
		w.policy.LogIntervalSeconds = 300
		n := w.ready("orders", "idle")
		last := n.summary()

		for range 200 {
			w.write("orders")
			time.Sleep(5 * time.Second)

			now := n.summary()
			if !now.From.Equal(last.From) || now.Until.Before(last.Until) || !w.claim("idle").LiveLog {
				w.t.Fatalf("%s to %s became %+v", last.From, last.Until, n.Restorable())
			}

			last = now
		}
	})
}

func TestRestorable_AYoungOrExcludedDatabaseIsNamedAndShortensNothing(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.policy.Excluded = []string{"cache"}
		n := w.ready("orders", "cache")
		from := n.summary().From

		time.Sleep(10 * time.Minute)
		w.create("scratch")
		time.Sleep(2 * time.Minute)

		headline := backup.NewHeadline(n.Restorable(), time.Now())
		if !headline.From.At.Equal(from) || !n.summary().From.Equal(from) {
			t.Errorf("the span began at %s, and now: %+v", from, headline)
		}

		if !slices.Equal(headline.Younger, []backup.Restorable{w.claim("scratch")}) ||
			!slices.Equal(headline.LeftOut, []backup.Restorable{w.claim("cache")}) {
			t.Errorf("%+v", headline)
		}
	})
}

func TestRestorable_ADatabaseThatWasExcludedIsNotYoung(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.policy.Excluded = []string{"crm"}
		n := w.ready("orders", "crm")

		time.Sleep(10 * time.Minute)
		w.change(func() { w.policy.Excluded = nil })
		time.Sleep(2 * time.Minute)

		from := backup.NewHeadline(n.Restorable(), time.Now()).From
		if !slices.Equal(from.Databases, []backup.Restorable{w.claim("crm")}) || !from.At.Equal(w.claim("crm").From) {
			t.Errorf("%+v", from)
		}
	})
}

func TestRestorable_BeginsWithARequestedBackupThatComesFirst(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.ready("orders")
		w.create("crm")

		if answer := n.task(ag.BackupTask{Database: "crm"}); answer.State != ag.TaskDone {
			w.t.Fatalf("%+v", answer)
		}

		justAfter := w.write("crm")
		time.Sleep(2 * time.Minute)
		w.wantData("crm", "F")
		w.restorable("crm", justAfter)
	})
}
