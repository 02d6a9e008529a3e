package journal

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
)

// space is a set of keys together with the threads that write them. The keys are
// numbered first, first+stride, … up to but excluding `end`.
type space struct {
	threads            []int
	first, stride, end int64
}

const endless = math.MaxInt64

// cell is the last acknowledged change of a key.
type cell struct {
	write         int64
	thread, stage int32
	flags         flags // accumulated over all changes of the key
}

type flags uint16

const (
	attempted    flags = 1 << iota
	acknowledged       // the cell's other fields are set
	deleted            // the acknowledged change is a deletion
	maybeDeleted       // a deletion is uncertain
	put                // a put was sent, which may create the key at any time
	leased             // the key was attached to a lease
	ephemeral          // the key belonged to a session
	unrecorded         // the outcome of a change was not recorded, because the journal was full
	overflowed         // a possible value of the key did not fit into the page
)

// uncertainWrite is a write whose outcome is unknown.
type uncertainWrite struct {
	Write
	create bool
}

// page holds the state of consecutive keys of a space. Its memory is reused.
type page struct {
	*walk
	space
	offset int64 // index of the first cell within the space

	cells           []cell
	rivals          map[int][]cell // acknowledged writes of other threads that may also be the key's final value
	uncertainWrites map[int][]uncertainWrite
	extras          int // total entries in rivals and uncertainWrites

	own     []cell // the changes of one thread, before they are merged into cells
	touched []int  // indexes of the cells in `own` that are in use
}

func (p *page) number(i int) int64 { return p.first + (p.offset+int64(i))*p.stride }

// load fills the page with the keys from offset onwards, by replaying the threads of a
// space. It reports whether the space has keys beyond the page.
func (p *page) load(w *walk, s space, offset int64) (more bool) {
	*p = page{
		walk:            w,
		space:           s,
		offset:          offset,
		cells:           p.cells[:0],
		own:             p.own,
		touched:         p.touched,
		rivals:          map[int][]cell{},
		uncertainWrites: map[int][]uncertainWrite{},
	}
	cells := &p.cells
	if len(s.threads) > 1 {
		cells = &p.own
	}
	for _, thread := range s.threads {
		for c := range w.replay(thread) {
			if c.op.Numbered() {
				continue
			}
			number := numberOf(c.key)
			switch i := (number-s.first)/s.stride - offset; {
			case number < s.first || number >= s.end || i < 0:
			case i >= int64(w.Limits.Page):
				more = true
			default:
				at := reach(cells, int(i))
				if len(s.threads) > 1 && at.flags == 0 {
					p.touched = append(p.touched, int(i))
				}
				p.apply(at, int(i), thread, c)
			}
		}
		for _, i := range p.touched {
			p.merge(i, p.own[i])
			p.own[i] = cell{}
		}
		p.touched = p.touched[:0]
	}
	return more
}

// reach returns the cell at index i, first extending the slice with empty cells if
// necessary.
func reach(cells *[]cell, i int) *cell {
	if missing := i + 1 - len(*cells); missing > 0 {
		*cells = append(*cells, make([]cell, missing)...)
	}
	return &(*cells)[i]
}

// apply adds a thread's next change of a key.
func (p *page) apply(at *cell, i, thread int, c change) {
	at.flags |= attempted
	if c.op == sample.OpPut {
		at.flags |= put
	}
	if c.leases {
		at.flags |= leased
	}
	if c.op.Ephemeral() {
		at.flags |= ephemeral
	}
	if c.outcome == forgotten {
		at.flags |= unrecorded
	}
	deletes := c.op.Effect() == sample.EffectDelete
	switch {
	case c.outcome == Rejected:
	case c.outcome == Acknowledged:
		*at = cell{c.write, int32(thread), int32(c.stage), at.flags&^deleted | acknowledged}
		if deletes {
			at.flags |= deleted
		}
	case deletes:
		at.flags |= maybeDeleted
	case p.extras >= p.Limits.Page:
		at.flags |= overflowed
	default:
		p.extras++
		p.uncertainWrites[i] = append(p.uncertainWrites[i], uncertainWrite{Write{thread, c.write}, c.op.Effect() == sample.EffectCreate})
	}
}

// merge combines a thread's last change of a shared key with the changes of the threads
// that were merged earlier. Shared keys are never deleted.
func (p *page) merge(i int, c cell) {
	at := reach(&p.cells, i)
	all, rivals := at.flags|c.flags, p.rivals[i]
	precedes := func(other cell) bool { return p.before(i, c, other) }
	follows := func(other cell) bool { return p.before(i, other, c) }
	switch {
	case c.flags&acknowledged == 0:
	case at.flags&acknowledged == 0:
		*at = c
	case precedes(*at) || slices.ContainsFunc(rivals, precedes):
	default:
		p.extras -= len(rivals)
		rivals = slices.DeleteFunc(rivals, follows)
		switch {
		case follows(*at):
			*at = c
		case p.extras+len(rivals) >= p.Limits.Page:
			all |= overflowed
		default:
			rivals = append(rivals, c)
		}
		p.extras += len(rivals)
		p.rivals[i] = rivals
		if len(rivals) == 0 {
			delete(p.rivals, i)
		}
	}
	at.flags = all
}

// before reports whether a write of a key is known to have ended before another began.
func (p *page) before(i int, a, b cell) bool {
	if a.stage != b.stage {
		return a.stage < b.stage
	}
	first, timed := p.timing(i, a)
	second, timedToo := p.timing(i, b)
	return timed && timedToo && first.End < second.Start
}

func (p *page) timing(i int, c cell) (Timing, bool) {
	return p.journals[c.thread].Timings.get(p.number(i))
}

// key returns the state of a key, without its name.
func (p *page) key(i int) Key {
	c, rivals := p.cells[i], p.rivals[i]
	k := Key{
		Stage:       int(c.stage),
		MayBeAbsent: c.flags&(deleted|maybeDeleted) != 0,
		Leased:      c.flags&leased != 0,
		Ephemeral:   c.flags&ephemeral != 0,
		Inexact:     c.flags&(unrecorded|overflowed) != 0,
		AnyValue:    c.flags&overflowed != 0,
	}
	if c.flags&deleted == 0 {
		k.Values = append(k.Values, Write{int(c.thread), c.write})
	}
	for _, rival := range rivals {
		k.Values = append(k.Values, Write{int(rival.thread), rival.write})
		_, timed := p.timing(i, c)
		_, timedToo := p.timing(i, rival)
		k.Inexact = k.Inexact || !timed || !timedToo
	}
	k.Acknowledged = len(k.Values)
	// An uncertain write may take effect at any later time. If the key never received a
	// put, there are two exceptions. An uncertain create cannot take effect later, because
	// an acknowledged change found the key already present. After a deletion no uncertain
	// write can take effect, because it would fail on the missing key.
	for _, w := range p.uncertainWrites[i] {
		if c.flags&put != 0 || !w.create && c.flags&deleted == 0 {
			k.Values = append(k.Values, w.Write)
		}
	}
	return k
}
