package agent

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"time"
)

// This file sends files to hosts over a link that may be slow and shared, and reports the progress.

const (
	smallestPart = 32 << 10 // bytes before compression
	largestPart  = 4 << 20
	maxGrowth    = 4 // from one part to the next

	// partTime is how long a part should occupy the link, and so how long other messages wait.
	partTime = 500 * time.Millisecond
)

// Upload is a file on its way to a host.
type Upload struct {
	Host, Name string
	Content    io.ReaderAt
	Size       int64
}

// PartialUpload describes the start of a file, which a host has kept from an interrupted upload.
type PartialUpload struct {
	Size   int64  `json:"size"`
	SHA256 string `json:"sha256"`
}

// Resume returns the offset from which to send the file. It is 0 unless the host's part is intact.
func (u Upload) Resume(kept PartialUpload) int64 {
	hash := sha256.New()
	n, err := io.Copy(hash, io.NewSectionReader(u.Content, 0, kept.Size))
	if err != nil || n != kept.Size || hex.EncodeToString(hash.Sum(nil)) != kept.SHA256 {
		return 0
	}
	return n
}

// Send sends the file in parts, starting at an offset. The function `deliver` must return only when
// its part has arrived. The parts shrink if they take long, so no queue builds up on the link, however
// many uploads share it. The meter may be nil.
func (u Upload) Send(from int64, meter *UploadMeter, deliver func(part io.Reader) error) error {
	progress := meter.begin(u, from)
	defer meter.end()
	size := int64(smallestPart)
	roundTrip := partTime // an upper bound, which the fastest part lowers
	for from < u.Size {
		size = min(size, u.Size-from)
		began := time.Now()
		err := deliver(io.NewSectionReader(u.Content, from, size))
		if err != nil {
			return err
		}
		took := max(time.Since(began), time.Microsecond)
		from += size
		progress.Store(from)
		roundTrip = min(roundTrip, took)
		growth := min(float64(partTime+roundTrip)/float64(took), maxGrowth)
		size = min(max(int64(float64(size)*growth), smallestPart), largestPart)
	}
	return nil
}
