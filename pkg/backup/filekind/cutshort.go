package filekind

import (
	"bytes"
	"encoding/binary"
)

// TailBytes is how much of a file's end [IsCutShort] looks at: several of the largest blocks.
const TailBytes = 256 << 10

const (
	// smallestBlock divides every BLOCKSIZE of a backup.
	smallestBlock = 512
	// blockHeader is the size of the header of a block in Microsoft Tape Format. Its last word is the XOR
	// of the others.
	blockHeader = 52
)

// IsCutShort reports whether a file is certainly an incomplete backup: it begins with a valid block of Microsoft Tape
// Format, and has no mark for the end of a set near its end. Compressed backups have no documented format, and never
// count. Neither does a file that is filled up with so many empty blocks that the mark can lie before its tail.
func IsCutShort(head, tail []byte, size int64) bool {
	isTapeFormat := len(head) >= blockHeader && bytes.HasPrefix(head, []byte("TAPE"))
	trailingZeros := len(tail) - len(bytes.TrimRight(tail, "\x00"))
	isPadded := size%smallestBlock == 0 && trailingZeros >= TailBytes/2

	if !isTapeFormat || isPadded || bytes.Contains(tail, []byte("ESET")) {
		return false
	}

	// The first block is valid if the XOR of all words of its header is zero.
	var sum uint16
	for at := 0; at < blockHeader; at += 2 {
		sum ^= binary.LittleEndian.Uint16(head[at:])
	}

	return sum == 0
}
