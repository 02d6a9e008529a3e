package finding

import (
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/metric"
)

func TestAScalingNamesItsOperations(t *testing.T) {
	pair := func(store, operation string, gain float64) Pair {
		lead := max(gain, 1/gain)
		p := Pair{Ahead: "3", Behind: "1", At: Position{Stores: store}, Operation: operation}
		p.Ratio = Ratio{Value: lead, Low: lead, High: lead, Outcome: Differs}
		if gain < 1 {
			p.Ahead, p.Behind = p.Behind, p.Ahead
		}
		return p
	}
	all := []Pair{pair("a", Writes, 0.4), pair("b", Writes, 0.5), pair("a", Reads, 0.8), pair("b", Reads, 1.2)}
	peak := Pair{Ahead: "2", At: Position{Stores: "a"}, Operation: Reads}
	otherPeak := Pair{Ahead: "2", At: Position{Stores: "b"}, Operation: Reads}
	for name, c := range map[string]struct {
		pairs, peaks []Pair
		want         string
	}{
		"writes and reads":   {all, nil, "0.40× (a writes) to 1.20× (b reads) the throughput of 1 node for set"},
		"reads of one store": {all[:3], nil, "0.40× (writes) to 0.80× (reads) the throughput of 1 node for set"},
		"only writes":        {all[:1], nil, "1 node for writes"},
		"one result":         {[]Pair{pair("a", "", 2)}, nil, "1 node for set"},
		"two peaks":          {all, []Pair{peak, otherPeak}, "; a and b peak at 2 nodes for reads"},
	} {
		s := Scaling{Dimension: Nodes, Fewer: "1", More: "3", Pairs: c.pairs, Peaks: c.peaks, Setups: []NamedSetup{{Subject: "set"}}}
		found := &Findings{Metric: metric.Of("throughput")}
		got := s.clause(found.writer()) + s.statePeaks(found.StoreNames)
		if !strings.HasSuffix(got, c.want) {
			t.Errorf("%s: %q does not end in %q", name, got, c.want)
		}
	}
}

func TestLawRoundingNeverReversesARange(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	number := regexp.MustCompile(`[0-9.]+`)
	w := (&Findings{Metric: metric.Of("throughput")}).writer()
	for range 2000 {
		s := Scaling{Dimension: Nodes, Fewer: "1", More: "3"}
		near := 0.05 + 11*random.Float64()*random.Float64()
		for _, store := range []string{"a", "b"} {
			gain := near + 0.05*random.Float64()
			width := 1 + 0.1*random.Float64() // the interval sets the number of decimals
			ratio := Ratio{Value: gain, Low: gain / width, High: gain * width, Outcome: Differs}
			s.Pairs = append(s.Pairs, Pair{Ahead: "3", Behind: "1", At: Position{Stores: store}, Ratio: ratio})
		}
		for _, text := range []string{s.formatRange(w), formatFactors(ratiosOfPairs(s.Pairs)...), s.Pairs[0].Ratio.Interval()} {
			previous := 0.0
			for _, end := range number.FindAllString(text, -1) {
				value, err := strconv.ParseFloat(end, 64)
				if err != nil || value < previous {
					t.Fatalf("%q for %+v", text, s.Pairs)
				}
				previous = value
			}
		}
	}
}
