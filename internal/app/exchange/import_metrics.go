package exchange

import (
	"cmp"
	"errors"
	"fmt"
	"math"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// summary reads the metrics of a row, and derives the missing ones.
func (in *cellReader) summary(threads int) (record.Summary, error) {
	phase := in.name("phase")
	group := in.name(groupColumn.name)
	op := in.name("op")
	s := record.Summary{
		Phase: cmp.Or(phase, op), Op: cmp.Or(op, phase), Warmup: in.boolean("warmup"),
		Ops: in.limited("ops", limits.ImportCount), Errors: in.limited("errors", limits.ImportCount),
		Seconds: in.float("seconds"), Throughput: in.float("throughput"), ThroughputPerThread: in.float("throughput_per_thread"),
		MeanNS: in.integer("mean_ns"), P50NS: in.integer("p50_ns"), P90NS: in.integer("p90_ns"), P95NS: in.integer("p95_ns"),
		P99NS: in.integer("p99_ns"), P999NS: in.integer("p999_ns"), MaxNS: in.integer("max_ns"),
		ServiceMeanNS: in.integer("service_mean_ns"), ServiceP50NS: in.integer("service_p50_ns"), ServiceP90NS: in.integer("service_p90_ns"),
		ServiceP95NS: in.integer("service_p95_ns"), ServiceP99NS: in.integer("service_p99_ns"), ServiceP999NS: in.integer("service_p999_ns"),
		ServiceMaxNS: in.integer("service_max_ns"), ErrorMeanNS: in.integer("error_mean_ns"), ErrorMaxNS: in.integer("error_max_ns"),
	}
	switch {
	case in.err != nil:
		return s, in.err
	case s.Op == "":
		return s, errors.New("the operation is missing: fill in op, or remove the row if it is a total or a note")
	}
	if group != "" { // an imported run has no thread ranges, so its groups are only names
		s.Op = group + "/" + s.Op
	}
	if in.table != nil {
		if err := in.countFailures(&s); err != nil {
			return s, err
		}
	}
	mayLackCount := s.Errors == 0 // benchfmt writes an unknown count as 0
	if in.table != nil {
		mayLackCount = mayLackCount && in.row["ops"] == ""
	}
	err := cmp.Or(deriveThroughput(&s, threads), in.checkLatencies(&s, mayLackCount))
	return s, err
}

func deriveThroughput(s *record.Summary, threads int) error {
	measured := float64(s.Ops) / s.Seconds // used only if both Ops and Seconds are given
	switch {
	case s.Throughput > 0:
	case s.ThroughputPerThread > 0:
		s.Throughput = s.ThroughputPerThread * float64(threads)
	case s.Ops > 0 && s.Seconds > 0:
		s.Throughput = measured
	case s.Errors == 0:
		return errors.New("the throughput is missing: give throughput, throughput_per_thread, or ops and seconds")
	}
	if s.Ops > 0 && s.Seconds > 0 && math.Abs(s.Throughput-measured) > 0.01*measured {
		return fmt.Errorf("throughput %v contradicts %d operations in %v seconds", s.Throughput, s.Ops, s.Seconds)
	}
	s.ThroughputPerThread = s.Throughput / float64(threads)
	if s.Throughput > 0 {
		s.Seconds = float64(s.Ops) / s.Throughput // matches Throughput exactly; 0 if the operation count is unknown
	}
	if !inRange(s.Throughput) || s.Seconds > maxSeconds {
		return fmt.Errorf("a throughput of %g per second over %g seconds is out of range", s.Throughput, s.Seconds)
	}
	return nil
}

// countFailures makes a summary count only successful operations. Many tools include the failed requests
// in their count and their rate, and others do not, so the user must say which.
func (in *cellReader) countFailures(s *record.Summary) error {
	t, rate := in.table, in.float(errorRateColumn)
	choice := in.options.settings[failures]
	hasExactRate := !t.has("ops") && t.isExact("throughput") && t.header.isSufficient()
	hasExportedHeadings := t.isExact("errors") && (t.isExact("ops") || hasExactRate || t.allExact)
	asExported := rate == 0 && choice == "" && hasExportedHeadings // an export counts only successful operations
	switch {
	case in.err != nil, s.Errors == 0 && rate == 0, asExported:
		return in.err
	case rate > 1:
		in.reject(errorRateColumn, "is above 100 %")
		return in.err
	case in.row["ops"] == "":
		t.missing.Add("failed requests need the number of all requests", Answer{Text: "ops=N"})
	}
	if choice == "" {
		const problem = "some requests failed: say whether they are included in the count and the throughput, or excluded"
		t.missing.Add(problem, Answer{Text: failures + "=CHOICE"})
	}
	if len(t.missing.Answers) > 0 {
		return nil
	}
	count := float64(s.Ops)
	if choice == "excluded" {
		if rate == 1 {
			in.reject(errorRateColumn, "leaves the number of failed requests unknown")
			return in.err
		}
		s.Errors = cmp.Or(s.Errors, int64(math.Round(min(count*rate/(1-rate), maxInteger))))
		return nil
	}
	s.Errors = cmp.Or(s.Errors, int64(math.Round(count*rate)))
	if s.Errors > s.Ops {
		return fmt.Errorf("%d requests cannot include %d failed ones", s.Ops, s.Errors)
	}
	s.Ops -= s.Errors
	if s.Ops == 0 { // its latencies are those of failures
		*s = record.Summary{Phase: s.Phase, Op: s.Op, Warmup: s.Warmup, Errors: s.Errors}
		return nil
	}
	s.Throughput *= float64(s.Ops) / count
	s.ThroughputPerThread *= float64(s.Ops) / count
	return nil
}
