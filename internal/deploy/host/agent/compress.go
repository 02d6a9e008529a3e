package agent

import (
	"io"
	"sync"

	"github.com/klauspost/compress/zstd"
)

// history is how far back compression looks, in bytes. It spans a server's page of metrics, so the
// next page on the same connection costs little more than its changes.
const history = 1 << 20

// compressor compresses a stream.
type compressor struct{ *zstd.Encoder }

// compressors saves the tables of a compressor, because a probe opens many connections in a second.
var compressors = sync.Pool{New: func() any {
	encoder, _ := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(history)) // the options are valid
	return encoder
}}

func newCompressor(to io.Writer) compressor {
	c := compressor{compressors.Get().(*zstd.Encoder)}
	c.Reset(to)
	return c
}

func (c compressor) release() {
	c.Reset(nil)
	compressors.Put(c.Encoder)
}

// Write passes the data on without waiting for more.
func (c compressor) Write(p []byte) (int, error) {
	n, err := c.Encoder.Write(p)
	if err != nil {
		return n, err
	}
	return n, c.Flush()
}

// copyFrom passes on each read. Unlike io.Copy, it does not let the encoder wait for a full block.
func (c compressor) copyFrom(from io.Reader) error {
	const block = 128 << 10
	_, err := io.CopyBuffer(struct{ io.Writer }{c}, struct{ io.Reader }{from}, make([]byte, block))
	return err
}

// decompressed reads what a compressor wrote. It starts no goroutine, so it needs no closing. An
// error is final, even a timeout.
func decompressed(from io.Reader) io.Reader {
	decoder, _ := zstd.NewReader(from, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(history)) // the options are valid
	return decoder
}
