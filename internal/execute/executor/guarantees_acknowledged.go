package executor

import (
	"bytes"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
)

const (
	// maxKeptChunks bounds the bytes of samples that are kept for each phase. They are
	// decoded after the load, when that takes no CPU time from the measurement.
	maxKeptChunks = 4 << 20

	historyCompacted driver.IncidentKind = "history-compacted"
)

// claims holds the writes and compactions that the store acknowledged to a run's clients.
// Only the run's sink writes to it.
type claims struct {
	phases      []*phaseClaims
	compactions []time.Duration
}

// phaseClaims belongs to one measured phase.
type phaseClaims struct {
	name       string
	from       time.Duration // the server metrics cover everything that began after this time
	start, end time.Duration
	chunks     map[int][][]byte // by thread
	size       int
}

func (c *claims) phase(name string) *phaseClaims {
	i := slices.IndexFunc(c.phases, func(p *phaseClaims) bool { return p.name == name })
	if i < 0 {
		i, c.phases = len(c.phases), append(c.phases, &phaseClaims{name: name, chunks: map[int][][]byte{}})
	}
	return c.phases[i]
}

// scrapes reports whether the server metrics of a stage are collected.
func (m *serverMetrics) scrapes(stage load.Stage) bool {
	return m != nil && !stage.Warmup && stage.Try == 0
}

func (m *serverMetrics) phaseStarted(stage load.Stage, at time.Duration) {
	if m.scrapes(stage) {
		m.claims.phase(stage.Name).start = at
	}
}

func (m *serverMetrics) phaseEnded(stage load.Stage, at time.Duration) {
	if m.scrapes(stage) {
		m.claims.phase(stage.Name).end = at
	}
}

func (m *serverMetrics) chunk(stage load.Stage, thread int, data []byte) {
	if !m.scrapes(stage) {
		return
	}
	if p := m.claims.phase(stage.Name); p.size < maxKeptChunks {
		p.chunks[thread], p.size = append(p.chunks[thread], bytes.Clone(data)), p.size+len(data)
	}
}

func (m *serverMetrics) incident(at time.Duration, i driver.Incident) {
	if m != nil && i.Kind == historyCompacted {
		m.claims.compactions = append(m.claims.compactions, at)
	}
}

// consecutiveWrites returns the most successful writes of one thread of which each began
// after the previous one was acknowledged. No two of them can share an fsync.
func (p *phaseClaims) consecutiveWrites(decoder *sample.Decoder) (maxWrites int) {
	var samples []sample.Sample
	for _, chunks := range p.chunks {
		writes, acknowledged := 0, int64(p.from)
		for _, chunk := range chunks {
			samples, _ = decoder.Decode(samples[:0], chunk) // a corrupt chunk gives no samples, which only lowers the count
			for _, s := range samples {
				if s.Status == sample.OK && s.Op.Effect() != sample.EffectNone && s.Start >= acknowledged {
					writes, acknowledged = writes+1, s.End()
				}
			}
		}
		maxWrites = max(maxWrites, writes)
	}
	return maxWrites
}

// actions returns the maintenance operations that completed while the phase's server
// metrics were collected, including the scheduled compactions.
func (c *claims) actions(p *phaseClaims, faults []record.Fault) (done []record.Fault) {
	for _, f := range faults {
		if f.Phase == p.name && f.Injected >= p.from && f.Undone > 0 {
			done = append(done, f)
		}
	}
	during := 0
	for _, at := range c.compactions {
		if at > max(p.start, p.from) && at < p.end {
			during++
		}
	}
	// An event marks the end of a compaction, so the first one may have begun before the
	// first scrape, unless the load waited for that scrape.
	if during > 1 || during == 1 && p.from == 0 {
		done = append(done, record.Fault{Action: string(load.Compact)})
	}
	return done
}
