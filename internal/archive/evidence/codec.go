package evidence

import (
	"encoding/binary"
	"errors"
	"math"

	"github.com/benchctl/benchctl/core/sample"
)

// This file has the stored form of the evidence, which migrations/README.md describes.

const version = 1

// Encode returns the stored form. Equal evidence has equal bytes.
func (r *Record) Encode() []byte {
	c := &codec{}
	c.run(r)
	return c.data
}

// Decode parses the stored form. The result refers to `data`.
func Decode(data []byte) (*Record, error) {
	r := &Record{}
	c := &codec{data: data, decoding: true}
	c.run(r)
	if c.invalid || len(c.data) > 0 {
		return nil, errors.New("invalid encoding")
	}
	return r, nil
}

// codec encodes or decodes, so that the order of the fields is listed once.
type codec struct {
	data     []byte // the output so far, or the remaining input
	decoding bool
	invalid  bool
}

func (c *codec) run(r *Record) {
	stored := version
	integer(c, &stored)
	c.invalid = c.invalid || stored != version
	list(c, (*[]int64)(&r.Limits), func(limit *int64) { integer(c, limit) })
	list(c, &r.Rows, c.row)
	list(c, &r.Failovers, c.failover)
}

func (c *codec) row(r *Row) {
	text(c, &r.Phase)
	text(c, &r.Group)
	integer(c, &r.Op)
	c.float(&r.Deviation.Latency)
	c.float(&r.Deviation.Service)
	list(c, &r.Blocks, func(b *Block) {
		c.outcomes(&b.Latency)
		c.outcomes(&b.Service)
	})
}

func (c *codec) failover(f *Failover) {
	integer(c, &f.Fault)
	integer(c, &f.Observed)
	integer(c, &f.Disrupted)
	integer(c, &f.Failed)
	integer(c, &f.Hung)
	integer(c, &f.ReadsTimedOut)
	c.flag(&f.HasReads)
	integer(c, &f.WithoutReads)
	integer(c, &f.First)
	list(c, &f.Writes, c.outcomes)
	list(c, &f.Reads, c.outcomes)
}

func (c *codec) outcomes(o *Outcomes) {
	text(c, &o.Succeeded)
	text(c, &o.Failed)
}

func (c *codec) flag(value *bool) {
	n := 0
	if *value {
		n = 1
	}
	integer(c, &n)
	*value = n != 0
}

func (c *codec) float(value *float64) {
	bits := int64(math.Float64bits(*value))
	integer(c, &bits)
	*value = math.Float64frombits(uint64(bits))
}

func integer[T ~int | ~int64 | sample.Op](c *codec, value *T) {
	if !c.decoding {
		c.data = binary.AppendVarint(c.data, int64(*value))
		return
	}
	n, size := binary.Varint(c.data)
	if size <= 0 {
		c.invalid = true
		return
	}
	*value = T(n)
	c.data = c.data[size:]
}

// length encodes or decodes the length of a list or a text. Each element takes at least one byte.
func (c *codec) length(n int) int {
	integer(c, &n)
	if c.decoding && (c.invalid || n < 0 || n > len(c.data)) {
		c.invalid = true
		return 0
	}
	return n
}

func text[T string | Histogram](c *codec, value *T) {
	n := c.length(len(*value))
	switch {
	case !c.decoding:
		c.data = append(c.data, *value...)
	case n > 0:
		*value = T(c.data[:n:n])
		c.data = c.data[n:]
	}
}

func list[T any](c *codec, elements *[]T, each func(*T)) {
	n := c.length(len(*elements))
	for i := 0; i < n && !c.invalid; i++ {
		if c.decoding {
			var zero T
			*elements = append(*elements, zero)
		}
		each(&(*elements)[i])
	}
}
