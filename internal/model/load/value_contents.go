package load

import (
	"encoding/binary"
	"math"
	"math/bits"
)

const (
	// piece is a block size in bytes. Each block of a value has the configured
	// compressibility, so the setting also holds for stores that compress page by page.
	piece = 1024
)

// contents generates values. A value depends only on the seed, the thread and the write
// number, so it can be regenerated to verify a read.
type contents struct {
	seed       uint64
	values     Values
	thresholds []uint64 // cumulative weights of the size histogram
}

func newContents(v Values, seed uint64) contents {
	c := contents{seed: seed, values: v}
	sum := 0.0
	for _, s := range v.Sizes {
		sum += s.Weight
		c.thresholds = appendThreshold(c.thresholds, sum)
	}
	return c
}

// buffer returns a buffer large enough for any value.
func (c *contents) buffer() []byte { return make([]byte, (c.values.Largest()+7)/8*8) }

// fill generates a value in buffer and returns it.
func (c *contents) fill(buffer []byte, thread int, write int64) []byte {
	stamp := uint64(thread)<<writeBits | uint64(write)&(1<<writeBits-1)
	s := stream(scramble(c.seed + scramble(stamp+golden)))
	value := buffer[:c.size(s.next())]
	if c.values.Compressible == 0 {
		s.fill(buffer, len(value))
	} else {
		c.pieces(&s, buffer, len(value))
	}
	if len(value) >= stampBytes {
		binary.BigEndian.PutUint64(value, stamp)
	}
	return value
}

// pieces fills each piece of a value with random bytes and then zeros.
func (c *contents) pieces(s *stream, buffer []byte, size int) {
	random := 1 - c.values.Compressible/100
	for begin := 0; begin < size; begin += piece {
		end := min(begin+piece, size)
		turn := begin + int(math.Round(random*float64(end))) - int(math.Round(random*float64(begin)))
		s.fill(buffer[begin:], turn-begin)
		clear(buffer[turn:end])
	}
}

func (c *contents) size(random uint64) int {
	if v := c.values; v.SizeTo > v.Size {
		beyond, _ := bits.Mul64(random, uint64(v.SizeTo-v.Size+1))
		return v.Size + int(beyond)
	}
	if len(c.thresholds) == 0 {
		return c.values.Size
	}
	return c.values.Sizes[lot(c.thresholds, random)].Size
}

// stream is a random number generator that is cheap to seed: SplitMix64, from G. L.
// Steele, D. Lea and C. H. Flood, "Fast splittable pseudorandom number generators", OOPSLA
// 2014.
type stream uint64

const golden = 0x9e3779b97f4a7c15 // 2^64 divided by the golden ratio; the result is odd

func (s *stream) next() uint64 {
	*s += golden
	return scramble(uint64(*s))
}

// fill writes n random bytes. It may write up to seven more to complete a word, if the
// buffer is long enough.
func (s *stream) fill(buffer []byte, n int) {
	i := 0
	for ; i < n && i+8 <= len(buffer); i += 8 {
		binary.LittleEndian.PutUint64(buffer[i:], s.next())
	}
	if i < n {
		for word := s.next(); i < n; i++ {
			buffer[i] = byte(word)
			word >>= 8
		}
	}
}

func scramble(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
