package chain

import (
	"cmp"
	"fmt"
	"strconv"
)

// LSN is a log sequence number: an exact decimal of up to 25 digits. The zero value means unknown. In
// JSON it is a string.
type LSN struct {
	// file has the first ten digits, and offset the ten of the block and the five of the slot.
	file, offset uint64
}

const (
	lsnDigits     = 25
	offsetDigits  = 15
	slotsPerBlock = 100_000
)

// ParseLSN reads an LSN in the decimal form that SQL Server shows. The number does not fit into 64 bits, so its last 15
// digits are parsed apart from those before them.
func ParseLSN(text string) (LSN, error) {
	offsetStart := max(len(text)-offsetDigits, 0)

	var file uint64
	offset, err := strconv.ParseUint(text[offsetStart:], 10, 64)
	if err == nil && offsetStart > 0 {
		file, err = strconv.ParseUint(text[:offsetStart], 10, 64)
	}

	if err != nil || len(text) > lsnDigits {
		return LSN{}, fmt.Errorf("expected an LSN of 1 to %d digits, got %.40q", lsnDigits, text)
	}

	return LSN{file: file, offset: offset}, nil
}

// NewLSN builds an LSN from the sequence number of the virtual log file, the block and the slot.
func NewLSN(file, block uint32, slot uint16) LSN {
	return LSN{file: uint64(file), offset: uint64(block)*slotsPerBlock + uint64(slot)}
}

func (l LSN) String() string {
	if l.file == 0 {
		return strconv.FormatUint(l.offset, 10)
	}

	return fmt.Sprintf("%d%015d", l.file, l.offset)
}

// IsZero reports whether the LSN is unknown.
func (l LSN) IsZero() bool { return l == LSN{} }

// Compare returns -1, 0 or 1 if the LSN is below, equal to or above the other one.
func (l LSN) Compare(other LSN) int {
	if l.file != other.file {
		return cmp.Compare(l.file, other.file)
	}

	return cmp.Compare(l.offset, other.offset)
}

// Less reports whether the LSN is below the other one.
func (l LSN) Less(other LSN) bool { return l.Compare(other) < 0 }

// Block returns the LSN with a slot of zero, which identifies its log block.
func (l LSN) Block() LSN { return LSN{file: l.file, offset: l.offset - l.offset%slotsPerBlock} }

// MarshalText writes the decimal form.
func (l LSN) MarshalText() ([]byte, error) { return []byte(l.String()), nil }

// UnmarshalText reads the decimal form.
func (l *LSN) UnmarshalText(text []byte) (err error) {
	*l, err = ParseLSN(string(text))
	return err
}
