package client

import (
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/core/sample"
)

// Operation is a session's request with its result, or an event from one of its watches.
type Operation struct {
	Session  int      // sessions are numbered from 0 in the order of opening
	Name     string   // create, get-version, await-absent, close-session; "saw deleted" for an event
	Keys     []string // one key, or the keys of a transaction; a prefix ends in a slash
	Values   [][]byte // the values to write, one per key
	Found    []byte   // the value that was read
	Listed   []string // the keys that were returned
	Err      error    // the error, with its class
	From, To time.Time
}

// Event reports whether the operation is an event that a watch saw.
func (o Operation) Event() bool { return strings.HasPrefix(o.Name, saw) }

const saw = "saw "

// Observe registers the callback `tell`. It is called, from any goroutine, after every
// operation of each session that is opened from now on.
func (s *Store) Observe(tell func(Operation)) { s.tell = tell }

// observed reports a finished instruction to the observer.
func (s *Store) observed(i *driverpb.Instruction, o *driverpb.Outcome, err error, from time.Time) {
	if s.tell == nil || i.Verb == driverpb.Instruction_VERB_CLOSE_STORE {
		return
	}
	told := Operation{
		Session: int(i.Session), Name: verbOf(i), Values: i.Values,
		Found: o.GetValue(), Listed: o.GetKeys(), Err: err, From: from, To: time.Now(),
	}
	for _, key := range i.Keys {
		told.Keys = append(told.Keys, string(key))
	}
	if len(i.Key) > 0 {
		told.Keys, told.Values = []string{string(i.Key)}, [][]byte{i.Value}
	}
	s.tell(told)
}

// saw reports a watch event to the observer.
func (s *Store) saw(watch *driverpb.Instruction, e driver.WatchEvent) {
	if s.tell != nil {
		now := time.Now()
		s.tell(Operation{Session: int(watch.Session), Name: saw + string(e.Type), Keys: []string{e.Key}, Found: e.Value, From: now, To: now})
	}
}

// verbOf returns the name of the instruction's workload operation, or else its verb.
func verbOf(i *driverpb.Instruction) string {
	switch i.Verb {
	case driverpb.Instruction_VERB_EXECUTE:
		return sample.Op(i.Op).String()
	case driverpb.Instruction_VERB_SET_ALL:
		return sample.OpTransaction.String()
	}
	return strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(i.Verb.String(), "VERB_"), "_", "-"))
}
