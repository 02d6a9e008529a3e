package recovery

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

func request(op sample.Op, start, end time.Duration, status sample.Status) sample.Sample {
	return sample.Sample{Intended: int64(start), Start: int64(start), Latency: int64(end - start), Op: op, Status: status}
}

// every returns successful writes of 2 ms in the period [from, to).
func every(interval, from, to time.Duration) (samples []sample.Sample) {
	for at := from; at < to; at += interval {
		samples = append(samples, request(sample.OpSet, at, at+2*ms, sample.OK))
	}
	return samples
}

func TestOnlyTimeWithLoadIsAnOutage(t *testing.T) {
	const set, get = sample.OpSet, sample.OpGet
	writer := steady(set, 6*s)
	// stuck writes until a request that takes long.
	stuck := func(op sample.Op, start, end time.Duration, status sample.Status) []sample.Sample {
		return append(steady(set, start), request(op, start, end, status))
	}
	for name, c := range map[string]struct {
		load             load
		open             bool
		outage, ofThread time.Duration
		lowerBound       bool
	}{
		"a request times out after the phase": {
			load: load{writer, stuck(set, 3100*ms, 13100*ms, sample.Timeout)}, outage: 10 * ms, ofThread: 10 * s,
		},
		"a request succeeds after the phase": {
			load: load{writer, stuck(set, 3100*ms, 9*s, sample.OK)}, outage: 10 * ms, ofThread: 5900 * ms,
		},
		"the last write of the phase is lost": {
			load:   load{append(steady(set, 5980*ms), request(get, 5980*ms, 6*s, sample.OK)), stuck(set, 5990*ms, 15990*ms, sample.Timeout)},
			outage: 10 * ms, ofThread: 10 * s,
		},
		"all threads are blocked until they time out": {
			load:   load{stuck(set, 3100*ms, 13100*ms, sample.Timeout), stuck(set, 3100*ms, 13100*ms, sample.Timeout)},
			outage: 10 * s, ofThread: 10 * s, lowerBound: true,
		},
		"all threads are blocked beyond the phase": {
			load: load{stuck(set, 3100*ms, 9*s, sample.OK), stuck(set, 3100*ms, 9*s, sample.OK)}, outage: 5900 * ms, ofThread: 5900 * ms,
		},
		"all threads are blocked in reads": {
			load: load{stuck(get, 3100*ms, 13100*ms, sample.Timeout)}, outage: 10 * s, ofThread: 10 * s, lowerBound: true,
		},
		"only reads work until the end": {
			load: load{stuck(set, 3100*ms, 13100*ms, sample.Timeout), steady(get, 6*s)}, outage: 2900 * ms, ofThread: 10 * s, lowerBound: true,
		},
		"only reads work until after the end": {
			load: load{stuck(set, 3100*ms, 9*s, sample.OK), steady(get, 6*s)}, outage: 5900 * ms, ofThread: 5900 * ms,
		},
		"think time": {load: load{every(700*ms, 0, 6*s)}, outage: 2 * ms, ofThread: 2 * ms},
		"an outage between two pauses": {
			load:   load{slices.Concat(every(s, 0, 4*s), []sample.Sample{request(set, 4*s, 5*s, sample.OK)}, every(s, 6*s, 8*s))},
			outage: s, ofThread: s,
		},
		"a low rate with a lost request": {
			load: load{every(s, 0, 6*s), {request(set, 3990*ms, 13990*ms, sample.Timeout)}}, open: true, outage: 12 * ms, ofThread: 10 * s,
		},
		"a low rate with a rejected request": {
			load: load{slices.Concat(every(s, 0, 4*s), []sample.Sample{request(set, 4*s, 4002*ms, sample.Unavailable)}, every(s, 8*s, 9*s))},
			open: true, outage: 4 * ms, ofThread: 4 * ms,
		},
		"a low rate, blocked until the end": {
			load: load{append(every(s, 0, 4*s), request(set, 4*s, 14*s, sample.Timeout))}, open: true, outage: 10 * s, ofThread: 10 * s, lowerBound: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			var phase record.Phase
			if c.open {
				phase.Offered = &record.Offered{Rate: 1}
			}
			found, err := Of(phase, faultsAt(3*s), nil, c.load.all)
			if err != nil {
				t.Fatal(err)
			}
			if r := found[0]; r.Outage != c.outage || r.ThreadOutage != c.ofThread || (r.FirstAck == nil) != c.lowerBound {
				t.Errorf("%+v; want %v, of a thread %v, lower bound %t", r, c.outage, c.ofThread, c.lowerBound)
			}
		})
	}
}

func TestNoOperationsAreLostAfterTheLoad(t *testing.T) {
	l := load{steady(sample.OpSet, 6*s), append(steady(sample.OpSet, 3*s), request(sample.OpSet, 3*s, 13*s, sample.Timeout))}
	if lost := costs(t, l, faultsAt(3*s))[0].LostOps; lost < 295 || lost > 300 {
		t.Errorf("%v operations were lost, want those of one thread in 3 s", lost)
	}
}
