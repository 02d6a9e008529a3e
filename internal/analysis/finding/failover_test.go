package finding

import (
	"strings"
	"testing"
	"time"
)

func TestAFailoverHeadlineNeedsALeadInEveryFigure(t *testing.T) {
	recovery := func(seconds time.Duration) *Recovery {
		wait := Wait{Time: seconds * time.Second}
		return &Recovery{Store: wait, Clients: wait, WithoutReads: new(time.Duration), MembersLost: new(0)}
	}
	for name, reverse := range map[string]func(*FailingStore){
		"":                      func(*FailingStore) {},
		"slower clients":        func(s *FailingStore) { s.Crash.Clients.Time = time.Minute },
		"clients not back":      func(s *FailingStore) { s.Crash.Clients.AtLeast = true },
		"a slower silence":      func(s *FailingStore) { s.Silence = recovery(6) },
		"a lead within chance":  func(s *FailingStore) { s.Crash = recovery(4) },
		"an unmeasured silence": func(s *FailingStore) { s.Silence = nil },
		"more failed requests":  func(s *FailingStore) { s.Crash.Failed = 9 },
		"reads that stop":       func(s *FailingStore) { s.Crash.WithoutReads = new(time.Second) },
		"lost members":          func(s *FailingStore) { s.Silence.MembersLost = new(1) },
	} {
		alpha := FailingStore{Name: "alpha", Crash: recovery(1), Silence: recovery(1)}
		reverse(&alpha)
		got := LeaderFailures{Stores: []FailingStore{{Name: "beta", Crash: recovery(5), Silence: recovery(5)}, alpha}}.Headline()
		if strings.Contains(got, "beta") || strings.Contains(got, "alpha") != (name == "") {
			t.Errorf("%q: %s", name, got)
		}
	}
}
