package failover

import (
	"errors"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
)

// This file decides whether clients worked before the fault. Only then does their report describe the failover.

// Baseline is the time between opening the probe and the fault. Clients that the probe has disturbed fail within it,
// earlier than the fault could explain.
const Baseline = 2 * load.FailoverStall

// baselineRound is the time in which each client of the largest group sends a request.
const baselineRound = maxClients * requestEvery

// inBaseline reports whether a request that was due at a time after the fault had to be served before it. Later
// requests may have been in flight.
func inBaseline(due time.Duration) bool {
	return due < -load.FailoverStall && due >= -load.FailoverStall-baselineRound
}

// Unmeasured returns why the report does not describe the failover, or "". Call it before [LibraryReport.Correct].
func (r *LibraryReport) Unmeasured() string {
	if r.LostDirectGets() {
		return "an earlier NATS plugin made their reads fail before the fault; repeat the experiment"
	}
	const failing = "their requests were already failing before the fault"
	if r.BaselineError != "" {
		return failing + "; the last error was: " + r.BaselineError
	}
	for n, latency := range r.Latencies {
		if latency == NotServed && inBaseline(r.Due(n)) {
			return failing
		}
	}
	return ""
}

// LostDirectGets reports whether the NATS plugin of 0.9.0 to 0.11.0 spoiled the report. Opening the probe turned the
// bucket's direct gets off, only milliseconds before the fault, and nats.go then got no read served. After a real
// failure of the leader, the other replicas go on serving direct gets.
func (r *LibraryReport) LostDirectGets() bool {
	if r.HasBaseline || !r.BackIsDue || !r.AtLeast || !strings.HasPrefix(r.Name, "nats.go") {
		return false
	}
	var lastReadFailed, readsFailed, writesResumed bool
	for n, latency := range r.Latencies {
		served := latency != NotServed
		write := n%writeEvery == 0
		switch {
		case r.Due(n) < 0 && !write:
			lastReadFailed = !served
		case r.Due(n) < load.FailoverStall:
		case write:
			writesResumed = writesResumed || served
		case served:
			return false
		default:
			readsFailed = true
		}
	}
	return readsFailed && (lastReadFailed || writesResumed)
}

// baselineError returns the error of the last request that failed before the fault, or "".
func (l *Library) baselineError(failed time.Time) (text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for n, o := range l.outcomes {
		if o.err != nil && inBaseline(l.due(n).Sub(failed)) {
			text = briefCause(o.err)
		}
	}
	return text
}

// longestCause is the length of an error that still fits into a sentence of the answer.
const longestCause = 80

// briefCause returns the outermost error of a chain that is one short line, or else the first line of the innermost.
// Of joined errors, such as one for each endpoint, it follows the first.
func briefCause(err error) string {
	for {
		line, _, hasMore := strings.Cut(strings.TrimSpace(err.Error()), "\n")
		cause := errors.Unwrap(err)
		if joined, ok := err.(interface{ Unwrap() []error }); ok && len(joined.Unwrap()) > 0 {
			cause = joined.Unwrap()[0]
		}
		if cause == nil || !hasMore && len(line) <= longestCause {
			return line
		}
		err = cause
	}
}
