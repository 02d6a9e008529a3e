package finding

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file states where the measured load was not the one that the workload asks for. A lead means little without that.

// MissedRate is the largest gap between an offered and an achieved rate in one series.
type MissedRate struct {
	On                string // the series, if there are several
	Load              string // the client group or phase, if there are several
	Achieved, Offered float64
	Repeated          bool // the series has several runs
}

func (m MissedRate) String() string {
	return fmt.Sprintf("%s of %s requests/s", format.Number(m.Achieved), format.Number(m.Offered)) + prefix(" for ", m.Load) + prefix(" on ", m.On)
}

// StateShortfalls returns a sentence on the missed rates, and one on the requests that failed because of faults.
func (s *Findings) StateShortfalls() []string { return withFullStops(s.Concerns.stateShortfalls()) }

func (c Concerns) stateShortfalls() []string {
	repeated := slices.ContainsFunc(c.MissedRates, func(m MissedRate) bool { return m.Repeated })
	return nonEmpty(
		prefix("The load missed its rate: "+format.If(repeated, "in the worst run, ")+"it reached ", listWorst(c.MissedRates)),
		prefix("During the faults, ", listWorst(c.FaultFailures)),
	)
}

// listWorst states a few results, or else the first, which is the worst, and the number of all.
func listWorst[T fmt.Stringer](all []T) string {
	if len(all) > maxNamed {
		return all[0].String() + ", which is the worst of " + format.Count(len(all), "such setup")
	}
	return strings.Join(moreslices.Map(all, T.String), "; ")
}
