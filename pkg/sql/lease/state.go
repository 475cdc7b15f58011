package lease

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Persisted is what a manager must remember beyond its own run, on the data volume.
type Persisted struct {
	// AGUID is the custom resource's UID under which the rest was seen.
	AGUID string `json:"agUID" keep:"id"`
	// Epoch and Rule are the highest ever seen (R4), Holder the one of that epoch.
	Epoch  int64  `json:"epoch"`
	Rule   int64  `json:"rule"`
	Holder ag.Run `json:"holder"`
	// Swaps is the highest count of swaps ever seen (R4).
	Swaps int64 `json:"swaps,omitempty"`
	// Seal in force, or nil (R22).
	Seal *Seal `json:"seal,omitempty"`
	// Damaged: what earlier runs remembered is lost, seals among it. It proves nothing then.
	Damaged bool `json:"damaged,omitempty"`
}

// Equal tells whether two managers must remember the same.
func (p Persisted) Equal(o Persisted) bool {
	seal := p.Seal
	other := o.Seal
	if (seal == nil) != (other == nil) || (seal != nil && *seal != *other) {
		return false
	}

	p.Seal = nil
	o.Seal = nil

	return p == o
}

// Proof of authority: when it was asked for, in which epoch, and how it was won.
type Proof struct {
	// Valid is false when there is none.
	Valid bool
	// Sent is when the request that won it was sent: a proof is as old as its question.
	Sent  time.Duration
	Epoch int64
	// Failsafe: won from the other managers, the API server being away.
	Failsafe bool
}

// State is all that a run of the manager knows about its authority.
type State struct {
	// Self is this run; AGUID the custom resource it was made for.
	Self   ag.Run
	AGUID  string
	Timing ag.Timing
	// Started is when this run began; StartedAt is the same by the node's wall clock, which
	// is compared with nothing but the kubelet's start of this container.
	Started   time.Duration
	StartedAt time.Time
	Persisted Persisted
	Proof     Proof
	// ProvenUntil is when the last write ends that the proofs of this grant allow: A, q and L after
	// the newest one was sent. 0 before the first.
	ProvenUntil time.Duration
	// OwnFailover: the FAILOVER that is pending on the server was so while the authority of this run was proven.
	OwnFailover bool
	// PromotingSince is when this run first read that it is being promoted. It is 0 when no FAILOVER can wait any more.
	PromotingSince time.Duration
	// Record is the newest record that was read and is no older than Persisted; nil before the first.
	Record *ag.Authority
	// RecordSent is when the read or update that brought Record was sent.
	RecordSent time.Duration
	// Incredible: the newest read brought no record that proves anything (R4).
	Incredible bool
	// GrantedEpoch and GrantedAt: the epoch this run holds, and when it first saw so.
	GrantedEpoch int64
	GrantedAt    time.Duration
	// AnsweredAt is when it last answered a failsafe question with yes, if it ever did.
	Answered   bool
	AnsweredAt time.Duration
	// SealedAt is when the seal in force was taken in this run; zero when it was loaded.
	SealedAt time.Duration
	// Last tick; JumpedAt and JumpUnchecked: a clock jump whose remaining write lease was not looked at yet.
	Last          Instant
	JumpedAt      time.Duration
	JumpUnchecked bool
	// WriteLease as far as it can be known from outside.
	WriteLease WriteLease
	// LeaseUnit is the unit in which the server counts what remains of it, 0 until it was measured;
	// RenewedAt is when the server last answered a renewal.
	LeaseUnit time.Duration
	RenewedAt time.Duration
	// Heard is the newest report of lag that it has got.
	Heard Heard
	// Omit leaves rules out: empty but in proofs that a rule is needed.
	Omit ag.Omit
}

// NewState is the state at the start of a run: what was persisted, and no proof (R3).
// What was persisted under another custom resource's UID is forgotten.
func NewState(self ag.Run, agUID string, t ag.Timing, started Instant, p Persisted) State {
	if p.AGUID != agUID {
		p = Persisted{AGUID: agUID}
	}

	return State{
		Self:      self,
		AGUID:     agUID,
		Timing:    t,
		Started:   started.Mono,
		StartedAt: started.Wall.Round(0).UTC(),
		Persisted: p,
		Last:      started,
	}
}

// Standing is what a Lease's record says about this run.
type Standing string

const (
	// StandingNoProof: missing, older than what was seen before, or of another custom resource (R4).
	StandingNoProof Standing = "NoProof"
	// StandingOther: another run holds it, or none.
	StandingOther Standing = "Other"
	// StandingHolder: this very run holds it.
	StandingHolder Standing = "Holder"
)

// Learn takes in a record that was read, or written, by a request sent at that time.
func (s State) Learn(a ag.Authority, sent time.Duration) (State, Standing) {
	if !s.isCredible(a) {
		// Nothing is learned from it. The proof at hand stays as old as it is, and the
		// other managers may still be asked: the Lease's loss is not the database's.
		s.Incredible = true
		return s, StandingNoProof
	}

	if s.Record != nil && sent < s.RecordSent {
		return s, s.standingIn(*s.Record) // overtaken by a newer answer
	}

	s.Incredible, s.Heard = false, s.Heard.Hear(a.Lag)
	rec := a.Clone()
	s.Record = &rec
	s.RecordSent = sent
	s.Persisted.Epoch = a.Epoch
	s.Persisted.Rule = a.Rule.Number

	s.Persisted.Holder = a.Holder
	s.Persisted.Swaps = max(s.Persisted.Swaps, a.Swaps)
	if sent-s.Started >= s.Timing.D() {
		s.Persisted.Damaged = false // whatever was promised before this run, its swap has been made or given up
	}

	s = s.dropLostSeal(a, sent)
	st := s.standingIn(a)
	if st != StandingHolder {
		s.Proof = Proof{}
		s.GrantedEpoch = 0
		s.GrantedAt = 0

		return s, st
	}

	s = s.notePromotion(a, sent)
	if s.GrantedEpoch != a.Epoch {
		// What was proven in another epoch is no proof in this one.
		s.GrantedEpoch = a.Epoch
		s.GrantedAt = sent
		s.Proof = Proof{}
		s.ProvenUntil = 0
	}

	return s, st
}

// isCredible is R4: the record exists, is of our custom resource, and is not older than what was seen.
func (s State) isCredible(a ag.Authority) bool {
	if s.Omit.Has("R4") {
		return a.Exists
	}

	return a.Exists &&
		a.AGUID == s.AGUID &&
		a.Epoch >= s.Persisted.Epoch &&
		a.Rule.Number >= s.Persisted.Rule &&
		!s.isRestored(a)
}

// isRestored: fewer swaps have made this record than one that was seen, so that it is of an
// earlier moment. One without a count was written by a release that did not count.
func (s State) isRestored(a ag.Authority) bool {
	return a.Swaps > 0 && a.Swaps < s.Persisted.Swaps && !s.Omit.Has("R4 swaps")
}

func (s State) standingIn(a ag.Authority) Standing {
	if a.Holder.Same(s.Self) {
		return StandingHolder
	}

	return StandingOther
}

// Hear takes in what the primary's manager tells at each change (R4).
func (s State) Hear(t Tell) State {
	if t.AGUID != s.AGUID {
		return s
	}

	if t.Epoch > s.Persisted.Epoch {
		s.Persisted.Epoch = t.Epoch
		s.Persisted.Holder = t.Holder
	}

	s.Persisted.Rule = max(s.Persisted.Rule, t.Rule)
	s.Persisted.Swaps = max(s.Persisted.Swaps, t.Swaps)

	return s
}

// Tell is what the primary's manager tells the others at each change of the record.
type Tell struct {
	AGUID  string `json:"agUID"`
	Epoch  int64  `json:"epoch"`
	Rule   int64  `json:"rule"`
	Swaps  int64  `json:"swaps,omitempty"`
	Holder ag.Run `json:"holder"`
}

// Tell is this state as the others should hear it.
func (s State) Tell() Tell {
	return Tell{
		AGUID:  s.AGUID,
		Epoch:  s.Persisted.Epoch,
		Rule:   s.Persisted.Rule,
		Swaps:  s.Persisted.Swaps,
		Holder: s.Persisted.Holder,
	}
}

// Manager fills the parts of a status that come from this state.
func (s State) Manager(now time.Duration) ag.ManagerStatus {
	m := ag.ManagerStatus{
		Reach:           ag.ReachOK,
		Nonce:           s.Self.Nonce,
		PodUID:          s.Self.PodUID,
		StartedAgo:      now - s.Started,
		StartedAt:       s.StartedAt,
		HighestEpoch:    s.Persisted.Epoch,
		HighestRule:     s.Persisted.Rule,
		HighestSwaps:    s.Persisted.Swaps,
		LastFailsafeAgo: -1,
		BootID:          s.Self.BootID,
		Timing:          s.Timing,
		Lag:             s.Heard.Told(),
	}
	if s.GrantedEpoch > 0 {
		m.GrantedAgo = now - s.GrantedAt
	}

	if s.Answered {
		m.LastFailsafeAgo = now - s.AnsweredAt
	}

	if s.Persisted.Seal != nil {
		m.SealedEpoch = s.Persisted.Seal.Epoch
	}

	return m
}
