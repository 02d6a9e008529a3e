package plot

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

var filledBar = regexp.MustCompile(`(?m)^<path d="M([\d.]+),[\d.]+H([\d.]+)V.*fill:#`)

// barLengths returns the lengths of the bars in all pictures of a figure, and whether all pictures say that their scales differ.
func barLengths(t *testing.T, f chart.Figure) (lengths []float64, ownScales bool) {
	t.Helper()
	ownScales = true
	for _, picture := range f.Pictures() {
		var svg bytes.Buffer
		err := picture.Render(&svg, chart.SVG, chart.SlidePreset)
		if err != nil {
			t.Fatal(err)
		}
		ownScales = ownScales && strings.Contains(svg.String(), "own scale")
		for _, match := range filledBar.FindAllStringSubmatch(svg.String(), -1) {
			left, _ := strconv.ParseFloat(match[1], 64)
			right, _ := strconv.ParseFloat(match[2], 64)
			if left > 0 { // not the background
				lengths = append(lengths, right-left)
			}
		}
	}
	return lengths, ownScales
}

func TestLawBarsOfOneScaleAreProportional(t *testing.T) {
	kind, _ := Find("throughput")
	for seed := range 8 {
		random := rand.New(rand.NewPCG(uint64(seed), 1))
		stores := threeStores[:1+seed%3]
		farApart := seed == 7
		var all []testRecord
		var values []float64
		for phase := range 2 + seed {
			for i, store := range stores {
				r := testRecord{Run: int64(i + 1), Store: store, Nodes: 3, Threads: 8, Phase: fmt.Sprint("p", phase), Op: "set", Ops: 9000}
				r.Throughput = 10_000 + 30_000*random.Float64()
				if farApart && phase == 0 {
					r.Throughput /= 100
				}
				all = append(all, r)
				values = append(values, r.Throughput)
			}
		}
		f, err := kind.Make(comparisontest.Workload(t, all), Options{})
		if err != nil {
			t.Fatal(err)
		}
		lengths, ownScales := barLengths(t, f)
		if ownScales != farApart || len(lengths) != len(values) {
			t.Fatalf("seed %d: %d values have %d bars; own scales: %v", seed, len(values), len(lengths), ownScales)
		}
		slices.Sort(lengths)
		slices.Sort(values)
		for i := 0; !ownScales && i < len(values); i++ {
			if math.Abs(lengths[i]/lengths[0]*values[0]/values[i]-1) > 0.01 {
				t.Fatalf("seed %d: the values %.0f have bars of %.0f", seed, values, lengths)
			}
		}
	}
}
