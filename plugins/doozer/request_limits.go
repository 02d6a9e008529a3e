package doozer

import "fmt"

// Size limits in bytes. Servers replicate each change in one packet and truncate packets
// above 3,000 bytes. A truncated change is never committed, and blocks all later changes.
const (
	packet         = 3000
	packetOverhead = 64  // consensus fields and the condition's revision
	maxPathBytes   = 375 // a 250-byte key in which half of the bytes are escaped
	largestValue   = packet - packetOverhead - maxPathBytes
)

// fits returns an error for a write that is large enough to halt the cluster.
func fits(path, value []byte) error {
	if maxBytes := packet - packetOverhead - len(path); len(value) > maxBytes {
		return fmt.Errorf("value too large: doozer accepts at most %d bytes for this key, got %d", maxBytes, len(value))
	}
	return nil
}
