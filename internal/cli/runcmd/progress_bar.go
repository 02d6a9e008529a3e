package runcmd

import (
	"fmt"
	"strings"
	"time"
)

const (
	// easing is the time constant with which the time left follows an estimate that has fallen.
	easing = 2 * time.Second
	// The time left waits for an estimate that has risen, unless that exceeds it by half and by this much.
	toleratedDelay = 10 * time.Second
)

// ProgressBar turns the estimates of [TimeLeft], which change after every round, into a steady display.
type ProgressBar struct {
	began   time.Time
	updated time.Time
	Left    time.Duration
	Done    float64 // the fraction; only [ProgressBar.Extend] lowers it
}

func NewProgressBar(now time.Time, left time.Duration) ProgressBar {
	return ProgressBar{began: now, updated: now, Left: left}
}

// Advance moves the bar to the current estimate.
func (b *ProgressBar) Advance(now time.Time, t *TimeLeft) {
	step := now.Sub(b.updated)
	b.updated = now
	estimate := t.At(now)
	switch {
	case t.unknown:
		b.Left = 0
		b.Done = max(b.Done, float64(t.ended)/float64(t.ended+len(t.pending)))
		return
	case estimate < b.Left:
		excess := max(b.Left-step-estimate, 0)
		b.Left = estimate + time.Duration(float64(excess)*easing.Seconds()/(easing+step).Seconds())
	case b.Left == 0, estimate > b.Left+max(b.Left/2, toleratedDelay):
		b.Left = estimate
	}
	b.Done = max(b.Done, b.elapsedFraction())
}

// Extend makes room for runs that have turned out to be needed.
func (b *ProgressBar) Extend(now time.Time, left time.Duration) {
	b.updated = now
	b.Left = left
	b.Done = min(b.Done, b.elapsedFraction())
}

func (b *ProgressBar) elapsedFraction() float64 {
	elapsed := b.updated.Sub(b.began)
	return float64(elapsed) / float64(max(elapsed+b.Left, 1))
}

// Draw returns the bar and the time left. Their width is constant, so that the status stays in place.
func (b *ProgressBar) Draw(columns int, t *TimeLeft) string {
	cells := min(columns/5, 30)
	full := cells
	if len(t.pending) > 0 {
		full = max(min(int(b.Done*float64(cells)), cells-1), 0)
	}
	label := Roughly(b.Left) + " left"
	switch {
	case t.unknown:
		label = "time unknown"
	case len(t.pending) == 0:
		label = "analyzing"
	case b.Left == 0:
		label = "overdue"
	}
	return fmt.Sprintf("%s%s %-12s ", strings.Repeat("█", full), strings.Repeat("░", cells-full), label)
}
