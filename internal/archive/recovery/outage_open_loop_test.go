package recovery

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestOpenLoopIdleTimeIsNotAnOutage(t *testing.T) {
	// arrivals simulates a thread that writes at a fixed interval for 20 s. Each write
	// takes 2 ms. Between the times `from` and `to`, the store blocks writes or rejects
	// them with the given status.
	arrivals := func(first, every, from, to time.Duration, status sample.Status) (samples []sample.Sample) {
		free := time.Duration(0)
		for at := first; at < 20*s; at += every {
			start := max(at, free)
			s := sample.Sample{Intended: int64(at), Start: int64(start), Op: sample.OpSet}
			free = start + 2*ms
			if start >= from && start < to {
				if s.Status = status; status == sample.OK {
					free = to
				}
			}
			s.Latency = int64(free - start)
			samples = append(samples, s)
		}
		return samples
	}
	for name, c := range map[string]struct {
		load                    load
		faults                  []record.Fault
		outage, ofThread, usual time.Duration // expected for the first fault
	}{
		"a healthy store": {load{arrivals(0, 1410*ms, 0, 0, sample.OK)}, faultsAt(8 * s), 2 * ms, 2 * ms, 2 * ms},
		"reads between rare writes": {
			load{arrivals(0, 1410*ms, 0, 0, sample.OK), steady(sample.OpGet, 20*s)}, faultsAt(8 * s), 2 * ms, 2 * ms, 2 * ms,
		},
		"blocked from the arrival on": {load{arrivals(500*ms, s, 8*s, 11*s, sample.OK)}, faultsAt(8 * s), 2500 * ms, 2500 * ms, 2 * ms},
		"blocked across the next fault": {
			load{arrivals(500*ms, s, 8*s, 11*s, sample.OK)}, faultsAt(8*s, 10*s), 1500 * ms, 1500 * ms, 2 * ms,
		},
		"blocked since before the fault": {load{arrivals(500*ms, s, 7*s, 11*s, sample.OK)}, faultsAt(8 * s), 3 * s, 3 * s, 500 * ms},
		"rejected writes": {
			load{arrivals(0, 100*ms, 8*s, 10*s, sample.Unavailable)}, faultsAt(8 * s), 1904 * ms, 1904 * ms, 2 * ms,
		},
		"one rejected write of a thread that writes rarely": {
			load{arrivals(0, 100*ms, 0, 0, sample.OK), arrivals(50*ms, 4*s, 8*s, 9*s, sample.Unavailable)}, faultsAt(8 * s), 4 * ms, 4 * ms, 2 * ms,
		},
		"rejected until the end": {
			load{arrivals(0, 100*ms, 8*s, 30*s, sample.Unavailable)}, faultsAt(8 * s), 11902 * ms, 11902 * ms, 2 * ms,
		},
	} {
		t.Run(name, func(t *testing.T) {
			found, err := Of(record.Phase{Offered: &record.Offered{Rate: 1}}, c.faults, nil, c.load.all)
			if err != nil {
				t.Fatal(err)
			}
			if r := found[0]; r.Outage != c.outage || r.ThreadOutage != c.ofThread || r.OutageBefore != c.usual {
				t.Errorf("outage %v, of a thread %v, usual %v; want %v, %v, %v", r.Outage, r.ThreadOutage, r.OutageBefore, c.outage, c.ofThread, c.usual)
			}
		})
	}
}
