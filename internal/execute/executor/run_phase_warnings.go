package executor

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
)

// succeeded checks that at least one operation of a phase succeeded. If no operation of a
// measured phase succeeded, there is no result and the run fails. Steps of a rate search
// are exempt, because the search reports such steps itself. The run also fails if the load
// generator could not open its connections.
func (s *sink) succeeded(stage load.Stage, samples int64) {
	if slices.ContainsFunc(s.failed, lackedDescriptor) {
		const remedy = "use fewer threads or watchers, or raise its hard limit (`ulimit -Hn`)"
		s.warn(warning.GeneratorLimit.New(warning.Phase(stage.Name), warning.String("resource", string(protocol.ResourceDescriptors)), warning.Detail(remedy)))
		s.empty = append(s.empty, fmt.Errorf("%s, phase %s: the load generator, not the store, ran out of %s: %s",
			s.run, stage.Name, protocol.ResourceDescriptors, remedy))
		return
	}
	failed := int64(0)
	for _, f := range s.failed {
		failed += f.Count
	}
	if samples > failed || stage.Try > 0 || stage.FullSpeed {
		return
	}
	if stage.Warmup {
		s.warn(warning.WarmUpFailed.New(warning.Phase(stage.Name), warning.Int("failed", failed), warning.Detail(firstOf(s.failed))))
		return
	}
	text := fmt.Sprintf("%s, phase %s: no operation was executed", s.run, stage.Name)
	if failed > 0 {
		operations := format.Count(int(failed), "operation")
		text = fmt.Sprintf("%s, phase %s: %s failed and none succeeded; first error: %s", s.run, stage.Name, operations, firstOf(s.failed))
	}
	s.empty = append(s.empty, errors.New(text))
}

// lackedDescriptor reports whether an operation failed at the limit on open files. Only the text
// of an error crosses the plugin protocol.
func lackedDescriptor(f record.Failure) bool {
	return strings.Contains(f.Error, "socket: "+syscall.EMFILE.Error())
}

// firstOf returns the message of the earliest failure.
func firstOf(failures []record.Failure) string {
	if len(failures) == 0 {
		return ""
	}
	return slices.MinFunc(failures, func(a, b record.Failure) int { return cmp.Compare(a.First, b.First) }).Said()
}

// warnOfUnstarted warns if a measured phase did not reach its rate.
func (s *sink) warnOfUnstarted(stage load.Stage, started, unstarted int64) {
	if unstarted > 0 && !stage.Warmup {
		s.warn(warning.RateNotReached.New(warning.Phase(stage.Name), warning.Int("unstarted", unstarted),
			warning.Count("arrivals", unstarted+started, "operation"),
			warning.Fraction(float64(unstarted)/float64(unstarted+started))))
	}
}
