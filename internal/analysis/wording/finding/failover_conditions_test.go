package finding

import (
	"strings"
	"testing"
	"time"
)

func TestARecordedSettingReplacesAnUndeclaredTimeout(t *testing.T) {
	f := LeaderFailures{Stores: []FailingStore{withLibrary("alpha", 1, nil), withLibrary("beta", 9, nil)}}
	f.Stores[0].Setting = "election timeout 1s"
	f.Stores[0].Detection = time.Second
	f.Stores[1].Setting = "sync limit 10s (5 ticks of 2s)"
	got := f.OtherTimeouts()
	if !strings.Contains(got, f.Stores[1].Setting) || strings.Contains(got, "alpha") {
		t.Error(got)
	}
}

func TestRepeatsAndRatesAreTheRecordedOnes(t *testing.T) {
	for want, c := range map[string]struct{ failovers, withLibrary int }{
		"once":      {1, 1},
		"of 2 meas": {2, 2},
		"of 1 to 3": {3, 1},
	} {
		var l *Library
		for range c.withLibrary {
			l = l.Repeated(&Library{Repeats: 1, Rate: 125})
		}
		f := LeaderFailures{Stores: []FailingStore{withLibrary("alpha", 1, l)}}
		f.Stores[0].Crash.Repeats = c.failovers
		if !strings.Contains(f.Repeats(), want) || !strings.Contains(f.LibraryRate(), "125") {
			t.Errorf("%+v: %s%s", c, f.Repeats(), f.LibraryRate())
		}
	}
}

func TestAClientSettingIsNamedWithItsCondition(t *testing.T) {
	for caveat, want := range map[string]string{"": "only watch", "watchers wait 11 s": "watchers wait 11 s"} {
		stuck := notBack()
		stuck.RemedyName = "keepalive"
		f := LeaderFailures{Stores: []FailingStore{withLibrary("alpha", 1, stuck), withLibrary("beta", 9, backIn(9, 0))}}
		f.Stores[0].Silence.Remedied = backIn(2, 0)
		f.Stores[0].Silence.Remedied.Caveat = caveat
		if text := f.Headline(); !strings.Contains(text, "keepalive") || !strings.Contains(text, "busy") {
			t.Error(text)
		}
		if !strings.Contains(f.Remedies(), want) || !strings.Contains(f.Remedies(), stuck.Remedy) {
			t.Error(f.Remedies())
		}
	}
}

func TestLoopbackIsNamedOnlyIfClientsRecoverFromASilenceThere(t *testing.T) {
	for name, c := range map[string]struct {
		silence *Recovery
		want    bool
	}{
		"on loopback":  {&Recovery{Loopback: true}, true},
		"on a network": {&Recovery{}, false},
		"only a crash": {nil, false},
		"no failover":  {&Recovery{Loopback: true, Store: Wait{NoFailover: true}}, false},
	} {
		got := LeaderFailures{Stores: []FailingStore{{}, {Silence: c.silence}}}.WithLoopback("once")
		if !strings.HasPrefix(got, "once") || strings.Contains(got, "loopback") != c.want {
			t.Errorf("%s: %s", name, got)
		}
	}
}
