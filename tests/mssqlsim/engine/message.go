package engine

import "time"

// Hello opens every link in both directions.
type Hello struct {
	Server   string
	Restarts int // of the sender's endpoint
	Starts   int // of the sender's process
	Groups   []GroupStatus
}

// GroupStatus is what a replica says about itself. It is sent at every change.
type GroupStatus struct {
	Group      GUID
	Name       string
	Replica    GUID
	Role       Role
	Sequence   int64
	PrimaryFor time.Duration // how long the sender has been PRIMARY
	Ready      bool          // PRIMARY and its databases ONLINE
	Gone       bool          // the sender has no replica of the group any more
	Major      int           // of the sender
	// IsOffline is true after OFFLINE, and WasPrimary if that has ended the role PRIMARY.
	IsOffline  bool `json:",omitempty"`
	WasPrimary bool `json:",omitempty"`
	// BlocksSuccessor is true for a primary that keeps the databases of the next one closed.
	BlocksSuccessor bool `json:",omitempty"`
}

// Ping keeps a quiet link alive.
type Ping struct{}

// Lingers is the last word of a secondary that is shut down: its session stays open for its primary
// until the session time-out, whatever becomes of the connection (seen on real servers: 10.1 s).
type Lingers struct{}

// JoinRequest asks the primary for the configuration of a group (FG 1.5).
type JoinRequest struct {
	Group       string
	Server      string
	ClusterType *ClusterType
}

// JoinReply answers a JoinRequest.
type JoinReply struct {
	Group     string
	Err       *Error
	Config    *Configuration
	Committed int64
}

// Attach starts following a primary.
type Attach struct {
	Group    GUID
	Replica  GUID
	Sequence int64
	Explicit bool // told to by SET (ROLE = SECONDARY) or JOIN
	Copies   []CopyState
	// CatchUp is how long the primary lists the copies of a returning replica as seedings, or 0.
	CatchUp time.Duration `json:",omitempty"`
	// WithholdsCopies is true if the replica will offer its copies later.
	WithholdsCopies bool `json:",omitempty"`
}

// CopyState describes a secondary's copy of a database.
type CopyState struct {
	DB        GUID
	Start     LSN // nothing before it can be undone: the copy was seeded or its log was freed
	End       LSN
	Reach     LSN // of a copy that RESTORE has made: it has the log from here on
	Forks     []Fork
	Suspended bool
	Reason    uint8
	// RevertsAfter: with a common point before it, the copy has to revert before it takes log.
	RevertsAfter LSN
}

// Attached accepts a follower.
type Attached struct {
	Group     GUID
	Config    *Configuration
	Committed int64
	Plans     []Plan
}

// AttachRefused is the answer to an Attach that is not accepted.
type AttachRefused struct {
	Group    GUID
	Sequence int64
}

// Plan says how a copy catches up: keep the log up to Common, drop the rest, receive what follows.
type Plan struct {
	DB      GUID
	Common  LSN
	UndoTo  LSN  // the copy had log up to here that is to be replaced, 0 none
	Broken  bool // no common point: the copy must be seeded again
	Suspend bool // a forced failover came between: suspend until RESUME (FG 4.9)
	Held    bool // the same, and the copy does not hear of it
	TooOld  bool // its server has an older major version: no log is sent
	Reverts bool // no log is sent until the copy has reverted and is offered again
	// BreaksChain is why it is Broken: the copy lacks log that no log backup has taken.
	BreaksChain bool
	Marks       BackupMarks
}

// CopyReady offers a copy that was seeded or resumed.
type CopyReady struct {
	Group GUID
	Copy  CopyState
}

// CopyPlan answers a CopyReady.
type CopyPlan struct {
	Group GUID
	Plan  Plan
}

// CopySuspended tells that data movement of a copy was suspended there.
type CopySuspended struct {
	Group  GUID
	DB     GUID
	Reason uint8
}

// SuspendCopy tells a copy to suspend or resume.
type SuspendCopy struct {
	Group  GUID
	DB     GUID
	Resume bool
	Reason uint8
}

// Configure carries a version of the configuration to be persisted (FG 5.1).
type Configure struct {
	Config    *Configuration
	Committed int64
}

// Configured acknowledges that a version of the configuration is persisted. It is the replica's vote.
type Configured struct {
	Group    GUID
	Sequence int64
}

// Committed tells that a version is committed by its quorum.
type Committed struct {
	Group    GUID
	Sequence int64
}

// LogData carries log records; Prev is the record before the first of them.
type LogData struct {
	Group   GUID
	DB      GUID
	Prev    LSN
	Records []*LogRecord
	Marks   BackupMarks
}

// BackupNote tells of a backup that has ended, or of a full or differential one that runs.
type BackupNote struct {
	Group   GUID
	DB      GUID
	Marks   BackupMarks
	Running bool
	// Freed is where the sender's log begins, with Config.BackupRatio.
	Freed LSN `json:",omitempty"`
}

// LogAck tells how far a copy has hardened and redone.
type LogAck struct {
	Group     GUID
	DB        GUID
	Hardened  LSN
	Redone    LSN
	RedoQueue int64 // bytes
}

// Detach ends following or being followed, without closing the link.
type Detach struct{ Group GUID }

// Handover asks the primary to let go for a FAILOVER on the sender (FG 4.5).
type Handover struct{ Group GUID }

// HandoverReady answers a Handover. All log was sent before it.
type HandoverReady struct{ Group GUID }

// SeedRequest asks the primary to seed a database (FG 4.10).
type SeedRequest struct {
	Group     GUID
	DB        GUID
	Operation GUID
}

// SeedProgress reports how much was transferred.
type SeedProgress struct {
	Group       GUID
	DB          GUID
	Operation   GUID
	Transferred int64
	Total       int64
	// Encryptor is the certificate without which the database cannot be restored.
	Encryptor []byte `json:",omitempty"`
}

// SeedImage ends the transfer.
type SeedImage struct {
	Group     GUID
	DB        GUID
	Operation GUID
	State     *DatabaseState // of the primary's copy
	Image     *Image
}

// SeedFailed ends a seeding; Code is the failure state without its hundreds (FG 3.8).
type SeedFailed struct {
	Group     GUID
	DB        GUID
	Operation GUID
	Code      int
}

func (Hello) message()         {}
func (GroupStatus) message()   {}
func (Ping) message()          {}
func (Lingers) message()       {}
func (JoinRequest) message()   {}
func (JoinReply) message()     {}
func (Attach) message()        {}
func (Attached) message()      {}
func (AttachRefused) message() {}
func (CopyReady) message()     {}
func (CopyPlan) message()      {}
func (CopySuspended) message() {}
func (SuspendCopy) message()   {}
func (Configure) message()     {}
func (Configured) message()    {}
func (Committed) message()     {}
func (LogData) message()       {}
func (LogAck) message()        {}
func (Detach) message()        {}
func (Handover) message()      {}
func (HandoverReady) message() {}
func (SeedRequest) message()   {}
func (SeedProgress) message()  {}
func (SeedImage) message()     {}
func (SeedFailed) message()    {}
func (BackupNote) message()    {}
