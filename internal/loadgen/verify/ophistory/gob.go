package ophistory

import (
	"bytes"
	"encoding/gob"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/verify/keysample"
)

// contents is the wire form of a recorder.
type contents struct {
	Salt, Limit uint64
	Stride      int
	Ends        int64
	Entries     []sent
}

type sent struct {
	Key       []byte
	Operation Operation
}

// GobEncode encodes the recorded operations.
func (r *Recorder) GobEncode() ([]byte, error) {
	c := contents{Stride: r.stride, Ends: r.ends, Entries: make([]sent, r.kept)}
	c.Salt, c.Limit = r.choice.Terms()
	for i := range c.Entries {
		c.Entries[i] = sent{r.key(i), r.entries[i].Operation}
	}
	var data bytes.Buffer
	err := gob.NewEncoder(&data).Encode(c)
	return data.Bytes(), err
}

// GobDecode decodes a recorder. The result must not be used for further recording.
func (r *Recorder) GobDecode(data []byte) error {
	var c contents
	if err := gob.NewDecoder(bytes.NewReader(data)).Decode(&c); err != nil {
		return err
	}
	*r = *New(c.Salt, len(c.Entries), c.Stride)
	r.choice = keysample.Below(c.Salt, c.Limit)
	r.ends = c.Ends
	r.kept = len(c.Entries)
	for i, s := range c.Entries {
		r.entries[i] = entry{s.Operation, r.choice.Hash(s.Key), copy(r.keys[i*r.stride:], s.Key)}
	}
	return nil
}

// Widen extends every operation at both ends by the uncertainty of its clock. A
// linearizable history stays linearizable.
func (r *Recorder) Widen(by time.Duration) {
	for i := range r.entries[:r.kept] {
		e := &r.entries[i]
		e.Call, e.Return = e.Call-int64(by), e.Return+int64(by)
	}
	if r.ends != forever {
		r.ends -= int64(by)
	}
}
