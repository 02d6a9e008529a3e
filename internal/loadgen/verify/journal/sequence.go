package journal

import (
	"encoding/binary"
	"fmt"
	"math"
	"strconv"
)

// Sequence holds the numbers that the store assigned to a thread's sequential keys.
type Sequence struct {
	Created int64 // keys that were acknowledged
	Last    int64 // number of the last key
	Digits  int   // width of the first number

	// Deltas holds a varint for each number: its difference from the previous number. When
	// Deltas is full or a key is malformed, Closed is set and nothing more is appended.
	Deltas []byte
	Closed bool

	Malformed string // a returned key that does not consist of the prefix and a number of the expected width
	Twice     string // a key that the thread was given twice in a row
	Backwards string // a key whose number is invalid or lower than the previous one
}

func (s *Sequence) add(prefix []byte, key string) {
	digits := key[min(len(prefix), len(key)):]
	parsed, err := strconv.ParseUint(digits, 10, 63)
	number, first := int64(parsed), s.Created == 0
	s.Created++
	switch {
	case err != nil || number < s.Last:
		s.Backwards = key
	case first:
		s.Digits = len(digits)
	case number == s.Last:
		s.Twice = key
	}
	padded := len(digits) == s.Digits || len(digits) > s.Digits && digits[0] != '0'
	if err != nil || !padded || key[:len(prefix)] != string(prefix) {
		s.Malformed = key
	}
	s.Closed = s.Closed || s.Malformed != "" || !hasRoom(s.Deltas)
	if !s.Closed {
		s.Deltas = binary.AppendVarint(s.Deltas, number-s.Last)
	}
	s.Last = number
}

func (s *Sequence) name(prefix []byte, number int64) []byte {
	return fmt.Appendf(nil, "%s%0*d", prefix, s.Digits, number)
}

// cursor reads the numbers of a sequence in turn.
type cursor struct {
	deltas []byte
	number int64
	valid  bool
}

func (c *cursor) next() bool {
	delta, size := binary.Varint(c.deltas)
	c.deltas = c.deltas[size:]
	c.number += delta
	c.valid = size > 0
	return c.valid
}

// Duplicate returns a sequence number that was assigned to two threads, or -1 if there is
// none. It also returns how many numbers it compared. Each thread's numbers must be
// increasing.
func Duplicate(journals []*Journal) (number, compared int64) {
	const window = 1 << 14 // a count of sequence numbers
	cursors := make([]cursor, len(journals))
	for i, j := range journals {
		cursors[i].deltas = j.Sequence.Deltas
		cursors[i].next()
	}
	for {
		base, left := int64(math.MaxInt64), false
		for _, c := range cursors {
			if c.valid {
				base, left = min(base, c.number), true
			}
		}
		if !left {
			return -1, compared
		}
		var seen [window]bool
		for i := range cursors {
			for c := &cursors[i]; c.valid && c.number-base < window; c.next() {
				compared++
				if seen[c.number-base] {
					return c.number, compared
				}
				seen[c.number-base] = true
			}
		}
	}
}
