package profiles

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/google/pprof/profile"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/benchctl/benchctl/internal/text/limits"
)

// size is what a profile counts against the limits.
type size struct{ bytes, entries int64 }

func (s size) check() error {
	if err := limits.ProfileSize.Check(s.bytes); err != nil {
		return err
	}
	return limits.ProfileEntries.Check(s.entries)
}

// The fields of profile.proto whose messages contain lists.
const (
	sampleField   = 2
	locationField = 4
)

// sizeOf measures an uncompressed profile without parsing it, and checks the limits. An entry
// can take two bytes here and hundreds once it is parsed, so bytes alone do not bound memory.
func sizeOf(data []byte) (size, error) {
	s, intact := size{bytes: int64(len(data))}, true
	outer := eachEntry(data, func(field protowire.Number, entry []byte) {
		s.entries++
		if field == sampleField || field == locationField {
			intact = eachEntry(entry, func(protowire.Number, []byte) { s.entries++ }) && intact
		}
	})
	if !outer || !intact {
		return s, errors.New("the data is not a pprof profile")
	}
	return s, s.check()
}

// eachEntry calls take for each length-delimited field of a protocol buffer, and reports
// whether the whole message is well-formed.
func eachEntry(message []byte, take func(field protowire.Number, entry []byte)) bool {
	for len(message) > 0 {
		field, kind, tag := protowire.ConsumeTag(message)
		if tag < 0 {
			return false
		}
		n := protowire.ConsumeFieldValue(field, kind, message[tag:])
		if n < 0 {
			return false
		}
		if kind == protowire.BytesType {
			entry, _ := protowire.ConsumeBytes(message[tag:])
			take(field, entry)
		}
		message = message[tag+n:]
	}
	return true
}

// adder adds up any number of profiles in bounded memory.
type adder struct {
	parts []*profile.Profile
	held  size
}

// add parses a profile and returns it, so that the caller can still change it.
func (a *adder) add(packed []byte) (*profile.Profile, error) {
	var data bytes.Buffer
	if _, err := limits.ProfileSize.Unpack(&data, packed); err != nil {
		return nil, err
	}
	more, err := sizeOf(data.Bytes())
	if err != nil {
		return nil, err
	}
	if a.held.check() != nil {
		if _, err := a.total(); err != nil {
			return nil, err
		}
	}
	p, err := profile.ParseUncompressed(data.Bytes())
	if err == nil {
		err = p.CheckValid()
	}
	if err != nil {
		return nil, fmt.Errorf("parse profile: %w", err)
	}
	a.parts, a.held = append(a.parts, p), size{a.held.bytes + more.bytes, a.held.entries + more.entries}
	return p, nil
}

// total merges the profiles that were added so far. The result must be within the limits
// too, or it could not be read again.
func (a *adder) total() (*profile.Profile, error) {
	merged, err := profile.Merge(a.parts)
	if err != nil {
		return nil, err
	}
	var data bytes.Buffer
	if err := merged.WriteUncompressed(&data); err != nil {
		return nil, err
	}
	a.parts = []*profile.Profile{merged}
	a.held, err = sizeOf(data.Bytes())
	return merged, err
}
