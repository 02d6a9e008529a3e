package limits

import (
	"bytes"
	"compress/gzip"
	"io"
)

// Gunzip decompresses gzip data to w and returns the number of bytes written. It stops with
// an *Error as soon as they exceed the limit.
func (l Limit) Gunzip(w io.Writer, data []byte) (int64, error) {
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return 0, err
	}
	n, err := io.Copy(w, io.LimitReader(r, l.Max+1))
	if n > l.Max {
		return n, l.Exceeded()
	}
	return n, err
}

// Unpack is like Gunzip, but copies data that is not compressed.
func (l Limit) Unpack(w io.Writer, data []byte) (int64, error) {
	if bytes.HasPrefix(data, []byte{0x1f, 0x8b}) {
		return l.Gunzip(w, data)
	}
	if err := l.Check(int64(len(data))); err != nil {
		return 0, err
	}
	n, err := w.Write(data)
	return int64(n), err
}
