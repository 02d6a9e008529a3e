package journal

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
)

// Write identifies a value, which load.Generator.ValueOf can regenerate.
type Write struct {
	Thread int
	Number int64
}

// Key is the expected state of a key that has an acknowledged write or deletion.
type Key struct {
	Name  []byte
	Stage int // stage of the last acknowledged change

	// Values lists the values that the key may have. The last acknowledged writes come
	// first, and the field Acknowledged counts them. Concurrent writes give several such
	// entries, and a deleted key has none. The remaining entries are writes whose outcome
	// is unknown.
	Values       []Write
	Acknowledged int
	MayBeAbsent  bool
	Leased       bool // the key may also be absent, once its lease has expired
	Ephemeral    bool // the key ends with its session

	// Inexact is set if a size limit was reached, so the expected state may allow more
	// values than the store's responses justify. If Values is incomplete, AnyValue is set
	// as well.
	Inexact, AnyValue bool
}

// Directory bounds the number of keys below a prefix.
type Directory struct {
	Prefix   string
	Min, Max int64
	Leased   int64 // how many of the keys counted in Min may expire
}

// Totals describes the keys of a run as a whole.
type Totals struct {
	Directories []Directory
	Unknown     int64 // keys that may have been acknowledged, and were not visited because a limit was reached
}

// walk is one pass over the keys of a run.
type walk struct {
	Run
	journals []*Journal // by thread
	visit    func(Key)
	proceed  func() bool
	steps    int
	stopped  bool

	Totals
	directory *Directory // the directory being visited
	page      page
}

// Expect calls `visit` for every key that has an acknowledged write or deletion. The slice
// `journals` has one journal for each thread, in order. Expect calls `proceed` after every
// few milliseconds of work, and stops early if `proceed` returns false.
func (r Run) Expect(journals []*Journal, visit func(Key), proceed func() bool) Totals {
	w := &walk{Run: r, journals: journals, visit: visit, proceed: proceed}
	sequential := slices.ContainsFunc(r.Load.Ops(), sample.Op.Numbered)
	for _, threads := range r.keySets(len(journals)) {
		w.enter(threads[0])
		shared := int64(r.Load.GroupOf(threads[0], r.Threads).Keys.Count)
		if shared > 0 {
			w.keys(space{threads: threads, stride: 1, end: shared})
		}
		for i, thread := range threads {
			own := space{threads: threads[i : i+1], stride: 1, end: endless}
			if shared > 0 { // the threads' own keys are numbered after the shared keys, interleaved by thread
				own.first, own.stride = shared+int64(thread), int64(r.Threads)
			}
			if journals[thread].Adds {
				w.keys(own)
			}
			if sequential {
				w.sequentialKeys(thread)
			}
		}
	}
	return w.Totals
}

// enter begins the directory of a thread's keys.
func (w *walk) enter(thread int) {
	w.Directories = append(w.Directories, Directory{Prefix: string(w.generator(thread).Folder())})
	w.directory = &w.Directories[len(w.Directories)-1]
}

// step counts a unit of work and reports whether to continue.
func (w *walk) step() bool {
	const stepsPerCheck = 1 << 12
	w.steps++
	if w.steps%stepsPerCheck == 0 && !w.proceed() {
		w.stopped = true
	}
	return !w.stopped
}

// keys visits the keys of a space, a page at a time.
func (w *walk) keys(s space) {
	names := w.generator(s.threads[0])
	for offset, more := int64(0), true; more && !w.stopped; offset += int64(w.Limits.Page) {
		more = w.page.load(w, s, offset)
		for i, c := range w.page.cells {
			if c.flags == 0 || !w.step() {
				continue
			}
			key := w.page.key(i)
			switch {
			case c.flags&acknowledged == 0:
				w.directory.Max++
				if c.flags&unrecorded != 0 {
					w.Unknown++
				}
				continue
			case !key.MayBeAbsent:
				w.directory.Min++
				w.directory.Max++
				if key.Leased {
					w.directory.Leased++
				}
			case len(key.Values) > 0 || key.AnyValue:
				w.directory.Max++
			}
			key.Name = names.AppendKey(nil, w.page.number(i))
			w.visit(key)
		}
	}
}

// sequentialKeys visits the sequential keys that a thread has created.
func (w *walk) sequentialKeys(thread int) {
	s := &w.journals[thread].Sequence
	numbers := cursor{deltas: s.Deltas}
	for c := range w.replay(thread) {
		if !c.op.Numbered() || c.outcome == Rejected {
			continue
		}
		w.directory.Max++
		switch {
		case c.outcome == Uncertain:
		case c.outcome == Acknowledged && numbers.next():
			w.directory.Min++
			w.visit(Key{Name: s.name(c.key, numbers.number), Stage: c.stage, Values: []Write{{thread, c.write}}, Acknowledged: 1, Ephemeral: c.op.Ephemeral()})
		default:
			w.Unknown++
		}
	}
}
