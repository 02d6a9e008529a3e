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
		alpha := FailingStore{Name: "alpha", Label: "alpha", Crash: recovery(1), Silence: recovery(1)}
		reverse(&alpha)
		got := LeaderFailures{Stores: []FailingStore{{Name: "beta", Label: "beta", Crash: recovery(5), Silence: recovery(5)}, alpha}}.Headline()
		if strings.Contains(got, "beta") || strings.Contains(got, "alpha") != (name == "") {
			t.Errorf("%q: %s", name, got)
		}
	}
}

// withLibrary returns a store that is back after `store` seconds, like benchctl's clients.
func withLibrary(name string, store time.Duration, l *Library) FailingStore {
	wait := Wait{Time: store * time.Second}
	r := &Recovery{Store: wait, Clients: wait, Members: 50, MembersLost: new(0), SessionTimeout: 10 * time.Second, Library: l}
	return FailingStore{Name: name, Label: name, Crash: r, Silence: r}
}

func backIn(seconds time.Duration, lost int) *Library {
	return &Library{Name: "lib 1.0", Remedy: "pings", Back: Wait{Time: seconds * time.Second}, Members: 50, MembersLost: &lost}
}

func notBack() *Library {
	l := backIn(16, 0)
	l.Back.AtLeast = true
	l.MembersLost = nil
	return l
}

func TestALibrarysClientsDecideTheHeadline(t *testing.T) {
	for name, c := range map[string]struct {
		alpha, beta *Library // of stores that are back in 1 s and 9 s
		says        string
		remedies    int
	}{
		"no library":       {nil, nil, "With benchctl's clients, alpha recovers first", 0},
		"as benchctl's":    {backIn(2, 0), backIn(10, 0), "With default clients, alpha recovers first", 0},
		"the reverse":      {backIn(25, 0), backIn(10, 0), "With default clients, beta recovers first", 0},
		"alike":            {backIn(9, 0), backIn(10, 0), "no store is clearly ahead", 0},
		"different kinds":  {nil, backIn(10, 0), "no store is clearly ahead", 0},
		"lost members":     {backIn(1, 41), backIn(10, 0), "of alpha lose sessions", 1},
		"not back":         {notBack(), backIn(10, 3), "of alpha are not back after 16 s, and those of beta are back in 10.0 s", 2},
		"neither are back": {notBack(), notBack(), "of alpha and beta are not back", 2},
	} {
		f := LeaderFailures{Stores: []FailingStore{withLibrary("alpha", 1, c.alpha), withLibrary("beta", 9, c.beta)}}
		if !strings.Contains(f.Headline(), c.says) || strings.Count(f.Remedies(), "pings") != c.remedies || len(f.Warnings()) != min(c.remedies, 1) {
			t.Errorf("%s: %s %q", name, f.Headline(), f.Warnings())
		}
	}
}

func TestALibrarysClientsDoNotHideAStuckWorkload(t *testing.T) {
	for name, c := range map[string]struct{ storeIsDown, workloadIsStuck, warns bool }{
		"all are back":      {},
		"a lock hangs":      {workloadIsStuck: true, warns: true},
		"the store is down": {storeIsDown: true, workloadIsStuck: true},
	} {
		s := withLibrary("alpha", 1, backIn(2, 0))
		s.Crash.Store.AtLeast = c.storeIsDown
		s.Crash.Clients = Wait{Time: 20 * time.Second, AtLeast: c.workloadIsStuck}
		f := LeaderFailures{Stores: []FailingStore{s}}
		if strings.Contains(f.Headline(), "workload") != c.warns || (len(f.Warnings()) > 0) != c.warns {
			t.Errorf("%s: %s %q", name, f.Headline(), f.Warnings())
		}
	}
}

func TestUnknownMembersAreNotCounted(t *testing.T) {
	f := LeaderFailures{Stores: []FailingStore{withLibrary("alpha", 1, notBack())}}
	line := f.Lines(true)[0]
	if line.Lost() != "" {
		t.Error(line.Lost())
	}
}

func TestAFrozenLeaderIsNotCalledSilent(t *testing.T) {
	f := LeaderFailures{Stores: []FailingStore{withLibrary("alpha", 1, notBack()), withLibrary("beta", 9, backIn(9, 0))}}
	if !strings.Contains(f.Headline(), "goes silent") || len(f.Caveats()) > 0 {
		t.Errorf("with dropped packets: %s %q", f.Headline(), f.Caveats())
	}
	f.Stores[0].Silence.Frozen = true
	f.Stores[0].Silence.LeaderAccepted = true
	caveats := strings.Join(f.Caveats(), "; ")
	if !strings.Contains(f.Headline(), "freezes") || strings.Count(caveats, "alpha") != 2 || strings.Contains(caveats, "beta") || !strings.Contains(caveats, "CAP_NET_ADMIN") {
		t.Errorf("%s %s", f.Headline(), caveats)
	}
}

func TestTheWorstRepeatOfALibraryCounts(t *testing.T) {
	ascending := []*Library{backIn(1, 0), backIn(9, 0), backIn(2, 5), notBack()}
	for i, better := range ascending {
		for _, worse := range ascending[i+1:] {
			if better.Worse(worse) != worse || worse.Worse(better) != worse {
				t.Errorf("%+v counts as worse than %+v", better, worse)
			}
		}
	}
}
