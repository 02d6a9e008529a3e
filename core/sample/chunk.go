package sample

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"math/bits"

	"github.com/klauspost/compress/zstd"
)

// MaxCount is the maximum number of samples in a chunk.
const MaxCount = 1 << 16

// Chunk encodings, stored in the first byte.
const (
	encodingPlain = 1 // uncompressed columns
	encodingZstd  = 2 // columns in one zstd frame
)

// The flags of the columns.
const (
	flagIntended = 1 << iota // the chunk has intended start times (open loop)
	flagOverlap              // some operation started before the previous one ended
)

const (
	prefixSize = 5  // encoding and checksum
	maxSample  = 33 // maximum encoded size of a sample: three varints and a run of length one
	maxColumns = 1 + 2*binary.MaxVarintLen64 + MaxCount*maxSample
)

// ErrDamaged means that a chunk is corrupt. Every decoding error wraps it.
var ErrDamaged = errors.New("corrupt chunk")

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Encoder packs samples into chunks. It is not safe for concurrent use.
type Encoder struct {
	zstd    *zstd.Encoder
	columns []byte
}

// NewEncoder returns an encoder.
func NewEncoder() *Encoder {
	z, err := zstd.NewWriter(nil,
		zstd.WithEncoderLevel(zstd.SpeedFastest),
		zstd.WithEncoderConcurrency(1),
		zstd.WithEncoderCRC(false),
		zstd.WithSingleSegment(true))
	if err != nil {
		panic(err) // fails only for invalid options
	}
	return &Encoder{zstd: z}
}

// Append encodes the samples as one chunk and appends it to dst. There must be between one
// and MaxCount samples, in the order in which their thread executed them.
func (e *Encoder) Append(dst []byte, samples []Sample) []byte {
	if len(samples) == 0 || len(samples) > MaxCount {
		panic(fmt.Sprintf("sample: invalid chunk size of %d samples", len(samples)))
	}
	e.columns = appendColumns(e.columns[:0], samples)
	begin := len(dst)
	dst = append(dst, encodingZstd, 0, 0, 0, 0)
	dst = e.zstd.EncodeAll(e.columns, dst)
	if len(dst)-begin-prefixSize >= len(e.columns) { // compression saved nothing
		dst = append(dst[:begin], encodingPlain, 0, 0, 0, 0)
		dst = append(dst, e.columns...)
	}
	binary.LittleEndian.PutUint32(dst[begin+1:], checksum(dst[begin:]))
	return dst
}

// checksum covers the whole chunk except the checksum field.
func checksum(chunk []byte) uint32 {
	return crc32.Update(crc32.Checksum(chunk[:1], castagnoli), castagnoli, chunk[prefixSize:])
}

func appendColumns(b []byte, samples []Sample) []byte {
	var flags byte
	end := samples[0].Start
	for i := range samples {
		s := &samples[i]
		if s.Intended != s.Start {
			flags |= flagIntended
		}
		if s.Start < end {
			flags |= flagOverlap
		}
		end = s.Start + s.Latency
	}
	b = append(b, flags)
	b = binary.AppendUvarint(b, uint64(len(samples)))
	b = binary.AppendVarint(b, samples[0].Start)

	for i := 0; i < len(samples); {
		op := samples[i].Op
		status := samples[i].Status
		first := i
		for i < len(samples) && samples[i].Op == op && samples[i].Status == status {
			i++
		}
		b = append(b, byte(op), byte(status))
		b = binary.AppendUvarint(b, uint64(i-first))
	}
	end = samples[0].Start
	for i := range samples {
		gap := samples[i].Start - end
		if flags&flagOverlap != 0 {
			gap = gap<<1 ^ gap>>63 // zigzag encoding, because a gap may be negative
		}
		b = binary.AppendUvarint(b, uint64(gap))
		end = samples[i].Start + samples[i].Latency
	}
	for i := range samples {
		b = binary.AppendUvarint(b, uint64(samples[i].Latency))
	}
	if flags&flagIntended != 0 {
		for i := range samples {
			b = binary.AppendVarint(b, samples[i].Start-samples[i].Intended)
		}
	}
	return b
}

// Decoder unpacks chunks. It is not safe for concurrent use.
type Decoder struct {
	zstd    *zstd.Decoder
	columns []byte
}

// NewDecoder returns a decoder.
func NewDecoder() *Decoder {
	z, err := zstd.NewReader(nil,
		zstd.WithDecoderConcurrency(1),
		zstd.WithDecoderMaxMemory(maxColumns))
	if err != nil {
		panic(err) // fails only for invalid options
	}
	return &Decoder{zstd: z}
}

// Check verifies a chunk's checksum without decoding it. An error wraps ErrDamaged.
func Check(chunk []byte) error {
	if len(chunk) < prefixSize {
		return fmt.Errorf("%w: too short (%d bytes)", ErrDamaged, len(chunk))
	}
	if want, got := binary.LittleEndian.Uint32(chunk[1:]), checksum(chunk); want != got {
		return fmt.Errorf("%w: checksum is %08x, should be %08x", ErrDamaged, got, want)
	}
	return nil
}

// Decode appends the chunk's samples to dst. On failure it returns dst unchanged and an
// error that wraps ErrDamaged.
func (d *Decoder) Decode(dst []Sample, chunk []byte) ([]Sample, error) {
	columns, err := d.unpack(chunk)
	if err != nil {
		return dst, err
	}
	return decodeColumns(dst, columns)
}

// unpack returns the columns of a chunk, which are valid until the next call.
func (d *Decoder) unpack(chunk []byte) (columns []byte, err error) {
	if err := Check(chunk); err != nil {
		return nil, err
	}
	switch packed := chunk[prefixSize:]; chunk[0] {
	case encodingPlain:
		return packed, nil
	case encodingZstd:
		if d.columns, err = d.zstd.DecodeAll(packed, d.columns[:0]); err != nil {
			return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
		}
		return d.columns, nil
	}
	return nil, fmt.Errorf("%w: encoding %d is unknown; a newer benchctl may support it", ErrDamaged, chunk[0])
}

// head reads the header that precedes the columns.
func (r *reader) head() (flags byte, count int, start int64, err error) {
	flags = r.byte()
	n := r.uvarint()
	start = r.varint()
	if r.failed || n == 0 || n > MaxCount || flags&^(flagIntended|flagOverlap) != 0 {
		return 0, 0, 0, fmt.Errorf("%w: invalid header", ErrDamaged)
	}
	return flags, int(n), start, nil
}

// run reads one run-length entry of operation and status. The argument `left` is the
// number of samples remaining.
func (r *reader) run(left int) (op Op, status Status, length int, err error) {
	op, status = Op(r.byte()), Status(r.byte())
	n := r.uvarint()
	if r.failed || n == 0 || n > uint64(left) {
		return 0, 0, 0, fmt.Errorf("%w: invalid run-length encoding of operations", ErrDamaged)
	}
	return op, status, int(n), nil
}

// end returns an error if the columns were truncated or have trailing bytes.
func (r *reader) end() error {
	if r.failed || r.at != len(r.data) {
		return fmt.Errorf("%w: columns end at byte %d of %d", ErrDamaged, r.at, len(r.data))
	}
	return nil
}

func decodeColumns(dst []Sample, columns []byte) ([]Sample, error) {
	r := reader{data: columns}
	flags, count, start, err := r.head()
	if err != nil {
		return dst, err
	}
	kept := dst
	first := len(dst)
	dst = grow(dst, count)
	samples := dst[first:]

	for i := 0; i < len(samples); {
		op, status, length, err := r.run(len(samples) - i)
		if err != nil {
			return kept, err
		}
		for last := i + length; i < last; i++ {
			samples[i].Op, samples[i].Status = op, status
		}
	}
	// Until the latencies are decoded, Start holds the gap before each sample.
	for i := range samples {
		samples[i].Start = int64(r.uvarint())
	}
	overlap := flags&flagOverlap != 0
	end := start
	for i := range samples {
		s := &samples[i]
		gap := s.Start
		if overlap {
			gap = int64(uint64(gap)>>1) ^ -(gap & 1) // undoes the zigzag encoding
		}
		s.Latency = int64(r.uvarint())
		s.Start = end + gap
		s.Intended = s.Start
		end = s.Start + s.Latency
	}
	if flags&flagIntended != 0 {
		for i := range samples {
			samples[i].Intended = samples[i].Start - r.varint()
		}
	}
	if err := r.end(); err != nil {
		return kept, err
	}
	return dst, nil
}

// Latencies summarizes the latencies of a chunk's samples, in nanoseconds.
type Latencies struct{ Count, Min, Max, Sum int64 }

// Latencies summarizes a chunk's latencies without decoding its other columns. An error
// wraps ErrDamaged.
func (d *Decoder) Latencies(chunk []byte) (Latencies, error) {
	columns, err := d.unpack(chunk)
	if err != nil {
		return Latencies{}, err
	}
	r := reader{data: columns}
	flags, count, _, err := r.head()
	if err != nil {
		return Latencies{}, err
	}
	for i := 0; i < count; {
		_, _, length, err := r.run(count - i)
		if err != nil {
			return Latencies{}, err
		}
		i += length
	}
	r.skip(count) // gaps
	all := Latencies{Count: int64(count), Min: math.MaxInt64}
	for range count {
		latency := int64(r.uvarint())
		all.Min, all.Max = min(all.Min, latency), max(all.Max, latency)
		all.Sum += latency
		if latency < 0 || all.Sum < 0 {
			return Latencies{}, fmt.Errorf("%w: the sum of latencies overflows", ErrDamaged)
		}
	}
	if flags&flagIntended != 0 {
		r.skip(count)
	}
	return all, r.end()
}

// grow lengthens s by n samples whose contents the caller will set.
func grow(s []Sample, n int) []Sample {
	if cap(s)-len(s) < n {
		s = append(make([]Sample, 0, 2*len(s)+n), s...)
	}
	return s[:len(s)+n]
}

// reader reads the columns and remembers whether any read failed.
type reader struct {
	data   []byte
	at     int
	failed bool
}

func (r *reader) byte() byte {
	if r.at >= len(r.data) {
		r.failed = true
		return 0
	}
	b := r.data[r.at]
	r.at++
	return b
}

// uvarint has fast paths for the most common lengths, because the loop in binary.Uvarint
// took half of the decoding time.
func (r *reader) uvarint() uint64 {
	if r.at+4 <= len(r.data) {
		w := binary.LittleEndian.Uint32(r.data[r.at:])
		switch {
		case w&0x80 == 0:
			r.at++
			return uint64(w & 0x7f)
		case w&0x8000 == 0:
			r.at += 2
			return uint64(w&0x7f | w>>1&0x3f80)
		case w&0x800000 == 0:
			r.at += 3
			return uint64(w&0x7f | w>>1&0x3f80 | w>>2&0x1fc000)
		}
	}
	v, n := binary.Uvarint(r.data[min(r.at, len(r.data)):])
	if n <= 0 {
		r.failed = true
		return 0
	}
	r.at += n
	return v
}

// skip passes over n varints, each of which ends with a byte below 0x80. While it can, it counts those bytes eight at a time.
func (r *reader) skip(n int) {
	for ; n >= 8 && r.at+8 <= len(r.data); r.at += 8 {
		n -= bits.OnesCount64(^binary.LittleEndian.Uint64(r.data[r.at:]) & 0x8080808080808080)
	}
	for n > 0 {
		if r.byte() < 0x80 {
			n--
		}
		if r.failed {
			return
		}
	}
}

func (r *reader) varint() int64 {
	u := r.uvarint()
	return int64(u>>1) ^ -int64(u&1)
}
