//go:build linux

package uploads

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"
)

func TestWatcher_KnowsAnUploadUntilItHasAnObjectOrIsAbandoned(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := newPod(t)
		w := NewWatcher(p)
		go w.Loop(t.Context(), time.Now, slog.New(slog.DiscardHandler))
		after := func(d time.Duration, want bool, when string) {
			t.Helper()
			<-time.After(d)
			synctest.Wait()

			if w.Uploading() != want {
				t.Errorf("%s: uploading is %t", when, !want)
			}
		}
		after(0, false, "without files")

		for _, abandoned := range []bool{true, false} {
			s := newSender(t, writeLocalFiles(t, piece))
			if err := s.SendHeads(t.Context(), p.exec); err != nil {
				t.Fatal(err)
			}

			w.Wake()
			after(0, true, "at the plan")
			after(activeFor/2, true, "while the connection is broken")

			if abandoned {
				after(activeFor/2, false, "when the command has ended")
				continue
			}

			p.wantComplete(s, s.Send(t.Context(), p.exec, "uid"))
			after(activePollInterval, false, "when the object shows the import")
		}

		after(uploadRetention+2*cleanupInterval, false, "a day later")
		p.wantFolders(0)
	})
}
