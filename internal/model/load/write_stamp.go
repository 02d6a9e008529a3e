package load

import "encoding/binary"

const (
	stampBytes = 8
	writeBits  = 40 // stamp bits for the write number; the rest hold the thread number
)

// ReadStamp identifies the write that produced a value. The first 8 bytes hold, in
// big-endian order, the thread number (24 bits) and the thread's write number in the run
// (40 bits, from 0). Shorter values have no stamp.
func ReadStamp(value []byte) (thread int, write int64, ok bool) {
	if len(value) < stampBytes {
		return 0, 0, false
	}
	stamp := binary.BigEndian.Uint64(value)
	return int(stamp >> writeBits), int64(stamp & (1<<writeBits - 1)), true
}
