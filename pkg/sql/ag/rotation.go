package ag

import "time"

// TaskReconnect makes a synchronous secondary restart its mirroring endpoint and resume its databases, after the
// primary has begun to commit without it. A new certificate takes effect only at a handshake, and this forces one for
// which no commit waits.
const TaskReconnect TaskKind = "reconnect"

// ReconnectTask has the parameters of [TaskReconnect].
type ReconnectTask struct {
	// Endpoint is the name of the mirroring endpoint.
	Endpoint string `json:"endpoint"`
	// Certificate is the one that the endpoint offers afterwards. Empty keeps the present one.
	Certificate string `json:"certificate,omitempty"`
}

// Rotation is what must be remembered of a rotation of endpoint certificates. It is zero while none is in progress.
type Rotation struct {
	Trial Trial `json:"trial,omitzero"`
	// FailedAt and Error describe the last attempt, if it has failed.
	FailedAt time.Time `json:"failedAt,omitzero"`
	Error    string    `json:"error,omitempty"`
	// Leftovers is true if servers may have certificates that no endpoint uses.
	Leftovers bool `json:"leftovers,omitempty"`
	// ConnectedAt is when all replicas were first connected with their new certificates.
	ConnectedAt time.Time `json:"connectedAt,omitzero"`
}

// Trial is the change of one endpoint's certificate, until a handshake has shown that the new one works.
type Trial struct {
	Replica     string `json:"replica,omitempty"`
	Certificate string `json:"certificate,omitempty"`
	// Previous is the certificate to which the endpoint returns if the new one does not work.
	Previous string `json:"previous,omitempty"`
	// ViaSecondary is the secondary that reconnects. It is empty while the primary's own endpoint changes.
	ViaSecondary string `json:"via,omitempty"`
	// Epoch and StartedAt belong to the newest statement that can cut a connection.
	Epoch     int64     `json:"epoch,omitempty"`
	StartedAt time.Time `json:"startedAt,omitzero"`
}

// maxTrialDuration is the longest time for which a trial holds back repairs and rollouts.
const maxTrialDuration = 100 * time.Second

// Running reports whether a new endpoint certificate is being tried out now. A trial ends after maxTrialDuration, or
// when the epoch changes.
func (t Trial) Running(epoch int64, now time.Time) bool {
	return t.Replica != "" && t.Epoch == epoch && now.Sub(t.StartedAt) < maxTrialDuration
}

// Interrupts reports whether the trial of a new endpoint certificate may be the reason why a secondary is disconnected
// or suspended. A trial affects the one secondary that reconnects (ViaSecondary), or all of them if the
// primary's own endpoint changes.
func (t Trial) Interrupts(replica string, epoch int64, now time.Time) bool {
	return t.Running(epoch, now) && (t.ViaSecondary == "" || t.ViaSecondary == replica)
}
