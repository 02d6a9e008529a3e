package metric

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestAFaultCourseMarksEachOutageWhereNoWriteSucceeded(t *testing.T) {
	const s = time.Second
	phase := record.Phase{Name: "load", Started: 30 * s, Ended: 47 * s}
	for name, c := range map[string]struct {
		faults  []time.Duration
		outages []Stretch // from the first fault
	}{
		"at the fault": {[]time.Duration{35 * s}, []Stretch{{0, 2 * s}}},
		"later":        {[]time.Duration{35 * s}, []Stretch{{3 * s, 4 * s}}},
		"endless":      {[]time.Duration{35 * s}, []Stretch{{0, 12 * s}}},
		"two faults":   {[]time.Duration{35 * s, 40 * s}, []Stretch{{0, s}, {6 * s, 9 * s}}},
	} {
		var faults []record.Fault
		for i, at := range c.faults {
			faults = append(faults, record.Fault{Injected: at, Recovery: &record.Recovery{Outage: c.outages[i].To - c.outages[i].From}})
		}
		var acks []time.Duration
		for at := phase.Started; at < phase.Ended; at += time.Millisecond {
			if !slices.ContainsFunc(c.outages, func(stretch Stretch) bool { return stretch.From < at-35*s && at-35*s < stretch.To }) {
				acks = append(acks, at)
			}
		}
		course := NewFaultCourse(phase, faults, acks)
		if !slices.Equal(course.Outages, c.outages) {
			t.Errorf("%s: the outages are %v, want %v", name, course.Outages, c.outages)
		}
		first := int((c.outages[0].From - course.Begin) / course.Width)
		if course.Begin >= 0 || course.Rates[0] != 1000 || course.Rates[first+1] != 0 {
			t.Errorf("%s: the rates from %s are %v", name, course.Begin, course.Rates)
		}
	}
}

func TestAProbedOutageEndsBeforeTheLoadReturns(t *testing.T) {
	const s = time.Second
	recovery := &record.Recovery{Outage: s, FirstAck: new(5 * s)}
	var acks []time.Duration
	for at := time.Duration(0); at < 12*s; at += time.Millisecond {
		if at <= 2*s || at >= 7*s {
			acks = append(acks, at)
		}
	}
	course := NewFaultCourse(record.Phase{Ended: 12 * s}, []record.Fault{{Injected: 2 * s, StoreOutage: s, Recovery: recovery}}, acks)
	if !slices.Equal(course.Outages, []Stretch{{0, s}}) || !course.Waited {
		t.Errorf("the outages are %v; the load waited: %v", course.Outages, course.Waited)
	}
}
