package runcmd

import (
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// barLab moves a progress bar through runs that are each a round of their own.
type barLab struct {
	t    *testing.T
	now  time.Time
	runs []experiment.PlannedRun
	left timeLeft
	bar  progressBar
}

func newBarLab(t *testing.T, estimates ...experiment.RunEstimate) *barLab {
	l := &barLab{t: t, now: time.Unix(0, 0)}
	for i := range estimates {
		l.runs = append(l.runs, experiment.PlannedRun{Position: i})
	}
	l.left.plan(l.runs, estimates)
	l.bar = newProgressBar(l.now, l.left.at(l.now))
	return l
}

// execute lets a run take some time. It returns the largest step of the bar, and the largest rise of the time left.
func (l *barLab) execute(run experiment.PlannedRun, took time.Duration) (step float64, rise time.Duration) {
	l.t.Helper()
	l.left.start(l.now, run)
	for range took / cmdenv.RedrawEvery {
		before := l.bar
		l.now = l.now.Add(cmdenv.RedrawEvery)
		l.bar.advance(l.now, &l.left)
		if l.bar.done < before.done {
			l.t.Fatalf("the bar fell from %v to %v", before.done, l.bar.done)
		}
		if !strings.Contains(l.drawn(), "░") {
			l.t.Fatalf("the bar is full during a run: %s", l.drawn())
		}
		step = max(step, l.bar.done-before.done)
		rise = max(rise, l.bar.left-before.left)
	}
	l.left.end(l.now, true)
	return step, rise
}

func (l *barLab) drawn() string { return l.bar.draw(cmdenv.UsualWidth, &l.left) }

func lasting(seconds time.Duration) experiment.RunEstimate {
	return experiment.RunEstimate{Typical: seconds * time.Second}
}

func TestTheBarIsSteadyOverUnequalRounds(t *testing.T) {
	for name, c := range map[string]struct {
		percent   time.Duration // of the estimates
		corrected bool
	}{
		"as estimated": {100, false},
		"faster":       {60, false},
		"slower":       {130, false},
		"far slower":   {400, true},
	} {
		t.Run(name, func(t *testing.T) {
			estimates := []experiment.RunEstimate{lasting(120), lasting(180), lasting(120)}
			l := newBarLab(t, estimates...)
			corrected := false
			for i, run := range l.runs {
				step, rise := l.execute(run, estimates[i].Typical*c.percent/100)
				corrected = corrected || rise > 0
				if step > 0.02 {
					t.Errorf("the bar jumps by %v in round %d", step, i+1)
				}
				if i == 1 && !c.corrected && (l.bar.done < 0.5 || l.bar.done > 0.8) {
					t.Errorf("the bar is at %v after 300 of 420 parts", l.bar.done)
				}
			}
			if corrected != c.corrected {
				t.Errorf("the time left rose: %v, want %v", corrected, c.corrected)
			}
			l.bar.advance(l.now, &l.left)
			if strings.Contains(l.drawn(), "░") {
				t.Errorf("the bar is not full at the end: %s", l.drawn())
			}
		})
	}
}

func TestTheBarMakesRoomForAnotherRound(t *testing.T) {
	l := newBarLab(t, lasting(180))
	l.execute(l.runs[0], 3*time.Minute)
	l.left.plan([]experiment.PlannedRun{{Position: 1}}, []experiment.RunEstimate{lasting(60)})
	l.bar.extend(l.now, l.left.at(l.now))
	if got, want := l.drawn(), "████████████░░░░ 60 s left    "; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestTheBarInventsNoTime(t *testing.T) {
	guessed := experiment.RunEstimate{Typical: time.Minute, Guessed: time.Minute}
	for want, estimate := range map[string]experiment.RunEstimate{"time unknown": guessed, "overdue": lasting(60)} {
		l := newBarLab(t, estimate)
		l.left.start(l.now, l.runs[0])
		l.bar.advance(l.now.Add(2*time.Minute), &l.left)
		expectMentions(t, l.drawn(), want)
	}
}

func TestABudgetLimitsTheTimeLeftButNotTheRound(t *testing.T) {
	for budget, want := range map[time.Duration]time.Duration{time.Hour: 4 * time.Minute, 3 * time.Minute: 3 * time.Minute, time.Second: 2 * time.Minute} {
		l := newBarLab(t, lasting(120), lasting(120))
		l.left.deadline = l.now.Add(budget)
		l.left.start(l.now, l.runs[0])
		if got := l.left.at(l.now); got != want {
			t.Errorf("with a budget of %v: %v left, want %v", budget, got, want)
		}
	}
}
