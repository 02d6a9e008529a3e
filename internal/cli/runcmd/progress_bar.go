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

// progressBar turns the estimates of [timeLeft], which change after every round, into a steady display.
type progressBar struct {
	began   time.Time
	updated time.Time
	left    time.Duration
	done    float64 // the fraction; only extend lowers it
}

func newProgressBar(now time.Time, left time.Duration) progressBar {
	return progressBar{began: now, updated: now, left: left}
}

// advance moves the bar to the current estimate.
func (b *progressBar) advance(now time.Time, t *timeLeft) {
	step := now.Sub(b.updated)
	b.updated = now
	estimate := t.at(now)
	switch {
	case t.unknown:
		b.left = 0
		b.done = max(b.done, float64(t.ended)/float64(t.ended+len(t.pending)))
		return
	case estimate < b.left:
		excess := max(b.left-step-estimate, 0)
		b.left = estimate + time.Duration(float64(excess)*easing.Seconds()/(easing+step).Seconds())
	case b.left == 0, estimate > b.left+max(b.left/2, toleratedDelay):
		b.left = estimate
	}
	b.done = max(b.done, b.elapsedFraction())
}

// extend makes room for runs that have turned out to be needed.
func (b *progressBar) extend(now time.Time, left time.Duration) {
	b.updated = now
	b.left = left
	b.done = min(b.done, b.elapsedFraction())
}

func (b *progressBar) elapsedFraction() float64 {
	elapsed := b.updated.Sub(b.began)
	return float64(elapsed) / float64(max(elapsed+b.left, 1))
}

// draw returns the bar and the time left. Their width is constant, so that the status stays in place.
func (b *progressBar) draw(columns int, t *timeLeft) string {
	cells := min(columns/5, 30)
	full := cells
	if len(t.pending) > 0 {
		full = max(min(int(b.done*float64(cells)), cells-1), 0)
	}
	label := roughly(b.left) + " left"
	switch {
	case t.unknown:
		label = "time unknown"
	case len(t.pending) == 0:
		label = "analyzing"
	case b.left == 0:
		label = "overdue"
	}
	return fmt.Sprintf("%s%s %-12s ", strings.Repeat("█", full), strings.Repeat("░", cells-full), label)
}
