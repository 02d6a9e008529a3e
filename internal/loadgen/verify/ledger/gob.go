package ledger

import (
	"bytes"
	"encoding/gob"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/verify/keysample"
)

// contents is the wire form of a ledger.
type contents struct {
	Salt, Limit uint64
	Stride      int
	Entries     []entry
}

type entry struct {
	Key   []byte
	State state
	Gone  bool
	Write Write
}

// GobEncode encodes the ledger.
func (l *Ledger) GobEncode() ([]byte, error) {
	c := contents{Stride: l.stride}
	c.Salt, c.Limit = l.choice.Terms()
	for i, s := range l.slots {
		if s.used {
			c.Entries = append(c.Entries, entry{l.key(i), s.state, s.gone, s.write})
		}
	}
	var data bytes.Buffer
	err := gob.NewEncoder(&data).Encode(c)
	return data.Bytes(), err
}

// GobDecode decodes a ledger. The result must not be used for further recording.
func (l *Ledger) GobDecode(data []byte) error {
	var c contents
	if err := gob.NewDecoder(bytes.NewReader(data)).Decode(&c); err != nil {
		return err
	}
	*l = *New(c.Salt, len(c.Entries), c.Stride)
	l.choice = keysample.Below(c.Salt, c.Limit)
	for _, e := range c.Entries {
		l.note(e.Key, e.State, e.Write)
		l.slots[l.find(l.choice.Hash(e.Key), e.Key)].gone = e.Gone
	}
	return nil
}

// Widen extends every write at both ends by the uncertainty of its clock.
func (l *Ledger) Widen(by time.Duration) {
	for i := range l.slots {
		w := &l.slots[i].write
		w.From, w.To = w.From-by, w.To+by
	}
}
