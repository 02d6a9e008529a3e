package sizing

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/loadgen/adapter"
	"github.com/benchctl/benchctl/internal/loadgen/failover"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// withdrawnCaveats are in the reports of older plugins. Only JSON still has them, as a part of the archived report.
var withdrawnCaveats = []string{
	// This was not measured, and is wrong for a frozen leader.
	"ZooKeeper's Java client recovers later",
	// [targetcheck.Outage.Loopback] covers all stores.
	"loopback's large socket buffers make NATS's reads fail longer after a silence than on a network",
}

// readLibraries reads the reports on the clients of the store's own library, by the number of their fault.
func readLibraries(ctx context.Context, r *targetcheck.CheckedRun, from targetcheck.Source) error {
	detailed, ok := from.(Detailed)
	if !ok || len(r.Account.Faults) == 0 {
		return nil
	}
	events, err := detailed.Events(ctx, r.ID)
	if err != nil {
		return err
	}
	r.Libraries = map[int]failover.LibraryReport{}
	for _, e := range events {
		if e.Kind != metric.LibraryEvent {
			continue
		}
		var report failover.LibraryReport
		err = json.Unmarshal([]byte(e.Detail), &report)
		if err != nil {
			return fmt.Errorf("read the event %s of run %d: %w", e.Kind, r.ID, err)
		}
		r.Libraries[report.Fault] = report
	}
	return nil
}

// addLibraries adds each group of clients in a report, or the reason why it was not measured.
func addLibraries(o *targetcheck.Outage, report failover.LibraryReport, limit time.Duration) {
	o.LeaderAccepted = report.LeaderAccepted
	adapters := adapterImpacts(report.Adapters, limit)
	o.LibraryError = report.Unmeasured()
	if o.LibraryError == "" {
		report.Correct(o.Duration)
		o.Library = libraryImpact(report, limit)
		o.Library.Adapters = adapters
	} else if adapters != nil {
		o.Adapters = &adapters
	}
	o.RemedyError = report.RemedyError
	if report.Remedied == nil {
		return
	}
	o.RemedyError = report.Remedied.Unmeasured()
	if o.RemedyError == "" {
		o.Remedied = libraryImpact(*report.Remedied, limit)
	}
}

func adapterImpacts(reports []failover.AdapterReport, limit time.Duration) (impacts []targetcheck.AdapterImpact) {
	for _, r := range reports {
		impact := targetcheck.AdapterImpact{Adapter: r.Adapter, Error: cmp.Or(r.Error, finding.NoReport)}
		if r.Error == "" && r.Report != nil {
			impact.Error = r.Report.Unmeasured()
		}
		if impact.Error == "" {
			impact.Library = libraryImpact(*r.Report, limit)
		}
		impacts = append(impacts, impact)
	}
	return impacts
}

// adapters returns the names of the adapters in any of a candidate's failovers, or else the planned ones.
func (c *Candidate) adapters() (names []string) {
	for _, o := range c.Outages {
		for _, a := range o.AdapterImpacts() {
			if !slices.Contains(names, a.Adapter) {
				names = append(names, a.Adapter)
			}
		}
	}
	if len(names) == 0 {
		return adapter.Names(c.Adapters)
	}
	return names
}

// adapterFinding converts an adapter's clients in one of a candidate's outages.
func (c *Candidate) adapterFinding(outage int, name string) *finding.Library {
	ofLibraries := func(w record.Warning) bool { return w.Code == warning.LibraryUnmeasured.Code }
	cause := c.failoverWarning(c.Outages[outage].Failure, ofLibraries).Message
	clients := &finding.Library{Unmeasured: cmp.Or(cause, finding.NoReport)}
	for _, a := range c.Outages[outage].AdapterImpacts() {
		if a.Adapter == name {
			clients.Unmeasured = cmp.Or(a.Error, finding.NoReport)
			clients = cmp.Or(libraryFinding(outage, a.Library), clients)
			break
		}
	}
	clients.Adapter = name
	return clients
}

// libraryImpact converts a report. A request was served in time if it took at most `limit`.
func libraryImpact(report failover.LibraryReport, limit time.Duration) *targetcheck.LibraryImpact {
	impact := &targetcheck.LibraryImpact{
		Name:         report.Name,
		Settings:     report.Settings,
		Remedy:       report.Remedy,
		RemedyOption: report.RemedyOption,
		Caveat:       report.Caveat,
		Back:         report.Back,
		AtLeast:      report.AtLeast,
		Requests:     report.Requests,
		Failed:       report.Failed,
		Members:      report.Members,
		MembersLost:  report.MembersLost,
	}
	if report.Every > 0 {
		impact.Rate = float64(time.Second) / float64(report.Every)
	}
	var due, inTime float64 // in the latest second
	for n, microseconds := range report.Latencies {
		// A library takes its endpoints in turn, which would show as a ripple in shorter intervals.
		seconds := report.Due(n).Seconds()
		at := time.Duration(math.Floor(seconds)) * time.Second
		if at < timelineStart {
			continue
		}
		if impact.Served == nil || at != impact.Served[len(impact.Served)-1].At {
			impact.Served = append(impact.Served, targetcheck.ServedShare{At: at})
			left := time.Duration(len(report.Latencies)-n) * report.Every
			if left >= time.Second/2 { // a few last requests count together with the second before them
				due, inTime = 0, 0
			}
		}
		due++
		if microseconds != failover.NotServed && microseconds <= limit.Microseconds() {
			inTime++
		}
		impact.Served[len(impact.Served)-1].Share = inTime / due
	}
	impact.Stall = longestWithoutAnswer(report)
	return impact
}

// longestWithoutAnswer covers the time from the failure until the last request was due.
func longestWithoutAnswer(report failover.LibraryReport) (longest time.Duration) {
	end := max(report.Due(len(report.Latencies)-1), 0)
	times := []time.Duration{0, end}
	for n, microseconds := range report.Latencies {
		answered := report.Due(n) + time.Duration(microseconds)*time.Microsecond
		if microseconds != failover.NotServed && answered > 0 && answered < end {
			times = append(times, answered)
		}
	}
	slices.Sort(times)
	for i := 1; i < len(times); i++ {
		longest = max(longest, times[i]-times[i-1])
	}
	return longest
}
