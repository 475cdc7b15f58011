package upload

import (
	"encoding/binary"
	"hash/crc32"
	"time"
)

// A session is one run of `instance receive`. Each message is one line of JSON:
//
//	sender    Request
//	receiver  Reply with Held, or with a Refusal
//	sender    Start, after empty lines while it compares Held with its files
//	sender    pieces, each a PieceHeader and its bytes, and a header without bytes
//	receiver  a Reply every second, and last one with Done or a Refusal

const (
	// PieceBytes is the largest piece.
	PieceBytes = 1 << 20
	// ResponseTimeout is how long each side waits for a byte from the other.
	ResponseTimeout = 30 * time.Second
	// MaxFiles bounds the files of an upload.
	MaxFiles = 10000
)

// Request opens a session.
type Request struct {
	ID string `json:"id"`
	// Remove deletes the upload instead, unless it has another owner.
	Remove bool   `json:"remove,omitempty"`
	Files  []File `json:"files,omitempty"`
	// Owner is the UID of the object that the files are for, or empty while that does not exist.
	Owner string `json:"owner,omitempty"`
}

// Start says from which offset each file is sent: 0, or as much as the receiver holds.
type Start struct {
	From []int64 `json:"from"`
}

// Mark is the beginning of a file: its length, and its CRC-32C.
type Mark struct {
	Received int64  `json:"received"`
	CRC      uint32 `json:"crc"`
}

// Extend returns the length and checksum of a file's beginning after more bytes are appended to it.
func (m Mark) Extend(more []byte) Mark {
	return Mark{
		Received: m.Received + int64(len(more)),
		CRC:      crc32.Update(m.CRC, crc32.MakeTable(crc32.Castagnoli), more),
	}
}

// Reply is a message of the receiver. One without members says that it is alive.
type Reply struct {
	// Held has what is durable of each file, by the file's number. After the first reply it has only
	// those that have changed.
	Held    map[int]Mark `json:"held,omitempty"`
	Done    bool         `json:"done,omitempty"`
	Refusal *Refusal     `json:"refusal,omitempty"`
}

// Reason classifies a [Refusal].
type Reason string

const (
	// ReasonBusy means that another session writes the upload, and ReasonDamaged that a piece has a wrong
	// checksum. Both can pass.
	ReasonBusy    Reason = "Busy"
	ReasonDamaged Reason = "Damaged"
	// ReasonTaken means that the import has other files.
	ReasonTaken Reason = "Taken"
	// ReasonNoRoom means that the files do not fit. The upload was deleted, unless an earlier session has given it an
	// owner and this one has written nothing.
	ReasonNoRoom Reason = "NoRoom"
	// ReasonFailed is any other failure.
	ReasonFailed Reason = "Failed"
)

// Refusal ends a session.
type Refusal struct {
	Reason  Reason `json:"reason"`
	Message string `json:"message"`
	// Room is set for [ReasonNoRoom].
	Room *Room `json:"room,omitempty"`
}

// Error implements error.
func (r *Refusal) Error() string { return r.Message }

// Room compares what is still to be sent with the volume, in bytes.
type Room struct {
	// Volume is the kind of the volume, and Total its size.
	Volume string `json:"volume"`
	Total  int64  `json:"total"`
	// Spare is what uploads can take.
	Spare  int64 `json:"spare"`
	Needed int64 `json:"needed"`
}

// PieceHeader precedes the bytes that continue a file.
type PieceHeader struct {
	File, Bytes uint32
	// CRC is that of the file up to the end of the piece, so it also shows a piece that is missing or out of place.
	CRC uint32
}

// HeaderBytes is the size of a [PieceHeader] in a session.
const HeaderBytes = 12

// Put writes the header to the start of b.
func (h PieceHeader) Put(b []byte) {
	binary.BigEndian.PutUint32(b, h.File)
	binary.BigEndian.PutUint32(b[4:], h.Bytes)
	binary.BigEndian.PutUint32(b[8:], h.CRC)
}

// ParsePieceHeader is the reverse of [PieceHeader.Put].
func ParsePieceHeader(b []byte) PieceHeader {
	return PieceHeader{
		File:  binary.BigEndian.Uint32(b),
		Bytes: binary.BigEndian.Uint32(b[4:]),
		CRC:   binary.BigEndian.Uint32(b[8:]),
	}
}
