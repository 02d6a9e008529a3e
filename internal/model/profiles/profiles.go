// Package profiles combines archived pprof profiles and reads per-function values from
// them.
package profiles

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/google/pprof/profile"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// The values of record.Profile.Format.
const (
	Pprof = "pprof"
	JFR   = "jfr" // also the kind of a flight recording
)

// allocated is the sample type of a heap profile that describes a phase best.
const allocated = "alloc_space"

// joining keeps the nodes of a cluster from parsing large profiles at the same time.
var joining sync.Mutex

// Join returns the sum of the profiles in `parts`, minus the profile `before` if it is not
// nil. Memory in use is not subtracted, because it is a current value rather than a
// running total.
func Join(before []byte, parts [][]byte) ([]byte, error) {
	joining.Lock()
	defer joining.Unlock()
	var all adder
	for _, part := range parts {
		if _, err := all.add(part); err != nil {
			return nil, err
		}
	}
	if before != nil {
		p, err := all.add(before)
		if err != nil {
			return nil, err
		}
		factors := make([]float64, len(p.SampleType))
		for i, t := range p.SampleType {
			if !strings.HasPrefix(t.Type, "inuse_") {
				factors[i] = -1
			}
		}
		if err := p.ScaleN(factors); err != nil {
			return nil, err
		}
	}
	sum, err := all.total()
	if err != nil {
		return nil, err
	}
	if indexOf(sum, allocated) >= 0 {
		sum.DefaultSampleType = allocated
	}
	return encode(sum)
}

// Mean merges profiles of one kind, and divides the sum by the number of runs that they come
// from. Each sample gets the label "node".
func Mean(of []record.Profile) ([]byte, error) {
	sum, err := merge(of)
	if err != nil {
		return nil, err
	}
	runs := map[int64]bool{}
	for _, p := range of {
		runs[p.RunID] = true
	}
	sum.Scale(1 / float64(len(runs)))
	sum.DurationNanos /= int64(len(of))
	return encode(sum)
}

// Value is a function's part of a profile.
type Value struct {
	Flat       int64 // in the function itself
	Cumulative int64 // in the function and its callees
}

// Table holds the values of a profile by function name.
type Table struct {
	Type      string // cpu, alloc_space or delay
	Unit      string // nanoseconds or bytes
	Total     int64
	Functions map[string]Value
}

// ErrNone means that there is no pprof profile to read.
var ErrNone = errors.New("no pprof profile")

// Functions sums the profiles of all nodes for one run, phase and kind. It ignores the
// other profiles in `all`. Inlined functions count as separate functions.
func Functions(all []record.Profile, run int64, phase, kind string) (Table, error) {
	sum, err := merge(moreslices.Filter(all, func(p record.Profile) bool {
		return p.RunID == run && p.Phase == phase && p.Kind == kind && p.Format == Pprof
	}))
	if err != nil {
		return Table{}, err
	}
	if len(sum.SampleType) == 0 {
		return Table{}, ErrNone
	}
	index := indexOf(sum, sum.DefaultSampleType)
	if index < 0 {
		index = len(sum.SampleType) - 1 // as in pprof
	}
	t := Table{Type: sum.SampleType[index].Type, Unit: sum.SampleType[index].Unit, Functions: map[string]Value{}}
	seen := map[string]bool{}
	for _, s := range sum.Sample {
		value := s.Value[index]
		if value == 0 {
			continue
		}
		t.Total += value
		clear(seen)
		for _, location := range s.Location {
			for _, line := range location.Line {
				name := line.Function.Name
				if seen[name] { // recursion
					continue
				}
				v := t.Functions[name]
				if len(seen) == 0 {
					v.Flat += value
				}
				v.Cumulative += value
				t.Functions[name], seen[name] = v, true
			}
		}
	}
	return t, nil
}

func merge(of []record.Profile) (*profile.Profile, error) {
	if len(of) == 0 {
		return nil, ErrNone
	}
	var all adder
	for _, one := range of {
		p, err := all.add(one.Data)
		if err != nil {
			return nil, fmt.Errorf("run %d, phase %s: %s profile of %s: %w", one.RunID, one.Phase, one.Kind, one.Node, err)
		}
		p.SetLabel("node", []string{one.Node})
	}
	return all.total()
}

func indexOf(p *profile.Profile, sampleType string) int {
	return slices.IndexFunc(p.SampleType, func(t *profile.ValueType) bool { return t.Type == sampleType })
}

func encode(p *profile.Profile) ([]byte, error) {
	var b bytes.Buffer
	err := p.Write(&b)
	return b.Bytes(), err
}
