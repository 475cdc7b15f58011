package serverplan

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive/archivetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

// withManySets has ten server sets from 12:00:00 to 12:09:00, each with only the certificate that is named after it.
func withManySets(t *testing.T) history {
	h := newHistory(t, storetest.New(), "demo-a", "data/demo", "11:00:00")
	for minute := range 10 {
		h.set(at("12:00:00").Add(time.Duration(minute)*time.Minute).Format(time.TimeOnly), "shop")
	}

	return h
}

// encryptedFull writes a full backup of shop.
func (h history) encryptedFull(clock, encryptor, tde string) {
	h.t.Helper()

	lsn := chain.NewLSN(35, uint32(at(clock).Sub(at("00:00:00")).Seconds()), 1)
	_, err := archivetest.Put(h.t.Context(), h.store, h.Archive, chain.Set{
		ID:        archive.NewSetID(),
		Kind:      chain.Full,
		Database:  "shop",
		Family:    "F-shop",
		SetGUID:   clock,
		FirstFork: "shop",
		LastFork:  "shop",
		FirstLSN:  lsn,
		LastLSN:   lsn,
		Start:     at(clock),
		End:       at(clock),
		Finish:    at(clock),
		Encryptor: encryptor,
		TDE:       tde,
	})
	h.must(err)
}

func (h history) latest() Request {
	return Request{Recovery: backup.Recovery{Archive: "demo-a"}, Key: serverset.Key{h.key}}
}

func thumbprintsOf(o Objects) string {
	var thumbprints []string
	for _, c := range o.Secrets.Certificates {
		thumbprints = append(thumbprints, c.Thumbprint)
	}

	slices.Sort(thumbprints)

	return strings.Join(thumbprints, " ")
}

func TestMake_FindsDroppedCertificatesInAnySet(t *testing.T) {
	t.Parallel()

	h := withManySets(t)
	h.store.Poke(h.set("12:04:30", "shop"), []byte("{"))
	h.encryptedFull("12:10:00", "12:00:00", "12:04:00")

	plan, objects, err := Make(t.Context(), h.store, h.latest())
	h.must(err)

	const want = "12:00:00 12:04:00 12:09:00"
	if got := thumbprintsOf(objects); got != want {
		t.Errorf("got the certificates %s, want %s", got, want)
	}

	// That is how an instance manager continues after a restart.
	objects, err = ReadObjects(t.Context(), h.Archive, plan.Set, h.latest().Key)
	h.must(errors.Join(err, objects.AddCertificates(t.Context(), h.Archive, h.latest().Key, plan.Certificates)))

	if got := thumbprintsOf(objects); got != want {
		t.Errorf("the stored plan gives the certificates %s, want %s", got, want)
	}
}

func TestMake_BringsTheEarlierCertificatesOfTDEIfItCan(t *testing.T) {
	t.Parallel()

	h := withManySets(t)
	h.encryptedFull("12:00:30", "", "lost")
	h.encryptedFull("12:01:30", "", "12:01:00")
	h.encryptedFull("12:10:00", "", "12:09:00")

	_, objects, err := Make(t.Context(), h.store, h.latest())
	h.must(err)

	if got, want := thumbprintsOf(objects), "12:01:00 12:09:00"; got != want {
		t.Errorf("got the certificates %s, want %s", got, want)
	}
}

func TestMake_RefusesOnlyIfACertificateCannotBeHad(t *testing.T) {
	t.Parallel()

	otherKey, _ := age.GenerateX25519Identity()

	for name, c := range map[string]struct {
		needs   string
		change  func(*Request)
		refusal backup.ObstacleReason
	}{
		"no set has it": {needs: "lost", refusal: backup.ObstacleCertificate},
		"the new server has it": {
			needs:  "lost",
			change: func(r *Request) { r.ExistingCertificates = []string{"LOST"} },
		},
		"there is no key":        {needs: "lost", change: func(r *Request) { r.Key = nil }},
		"it is for an older key": {needs: "11:30:00", refusal: backup.ObstacleKey},
		"both keys are given":    {needs: "11:30:00", change: func(r *Request) { r.Key = append(r.Key, otherKey) }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			h := withManySets(t)
			h.encryptedFull("12:10:00", c.needs, "")

			earlier := h
			earlier.key = otherKey
			earlier.set("11:30:00", "shop")

			request := h.latest()
			if c.change != nil {
				c.change(&request)
			}

			var got backup.ObstacleReason

			_, _, err := Make(t.Context(), h.store, request)
			if refusal, refused := errors.AsType[*Refusal](err); refused {
				got = refusal.Reason
			} else {
				h.must(err)
			}

			if got != c.refusal {
				t.Errorf("got %v, want the refusal %q", err, c.refusal)
			}
		})
	}
}
