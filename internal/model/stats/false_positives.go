package stats

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"

	moremath "github.com/aclements/go-moremath/stats"
)

// Alarms holds the false positive rates of an A/A test, which compares a configuration
// with itself.
type Alarms struct {
	Interleaved Rate `json:"interleaved"` // paired in blocks, as within one experiment
	Apart       Rate `json:"apart"`       // consecutive periods, as between two experiments
}

// Rate is an observed proportion.
type Rate struct {
	Count int     `json:"count"`
	Of    int     `json:"of"`
	Share float64 `json:"share"`
	Low   float64 `json:"low"` // 95% Wilson (1927) interval; 0 to 1 if there are no trials
	High  float64 `json:"high"`
}

// FalseAlarms runs an A/A test. It orders the repeats of one configuration by block,
// splits them into two groups in many ways, and counts the splits whose groups differ at
// the 0.05 level.
//
// [Alarms.Interleaved] is computed from the given number of splits, each of which assigns
// neighbouring repeats randomly to opposite groups. This rate should stay at 5% even if
// the machine drifts. [Alarms.Apart] compares every six consecutive repeats with the next
// six, which shows how often drift is mistaken for a difference. These windows overlap, so
// the confidence interval counts only the non-overlapping windows.
//
// With fewer than 12 repeats, neither rate has any trials.
func FalseAlarms(repeats []Value, splits int) Alarms {
	values := slices.Clone(measured(repeats))
	slices.SortStableFunc(values, func(a, b Value) int { return cmp.Compare(a.Block, b.Block) })
	if len(values) < 2*FewestBlocks {
		splits = 0
	}
	return Alarms{interleaved(values, splits), apart(values)}
}

func interleaved(values []Value, splits int) Rate {
	sides := rand.New(rand.NewPCG(1927, 1945))
	count := 0
	for range splits {
		var a, b []Value
		for i := 0; i+1 < len(values); i += 2 {
			first := sides.IntN(2)
			a = append(a, Value{i, values[i+first].Value})
			b = append(b, Value{i, values[i+1-first].Value})
		}
		if Compare(a, b).P <= 1-Confidence {
			count++
		}
	}
	return rate(count, splits, float64(splits))
}

func apart(values []Value) Rate {
	const windowSize = FewestBlocks
	count, of := 0, max(0, len(values)-2*windowSize+1)
	for from := range of {
		middle := from + windowSize
		if rankSum(numbers(values[from:middle]), numbers(values[middle:middle+windowSize])) <= 1-Confidence {
			count++
		}
	}
	return rate(count, of, float64(len(values)/(2*windowSize)))
}

// rate returns a proportion with the confidence interval for the given number of
// independent trials.
func rate(count, of int, independent float64) Rate {
	r := Rate{Count: count, Of: of, High: 1}
	if of == 0 {
		return r
	}
	r.Share = float64(count) / float64(of)
	z := moremath.StdNormal.InvCDF((1 + Confidence) / 2)
	widened := 1 + z*z/independent
	middle := (r.Share + z*z/(2*independent)) / widened
	half := z / widened * math.Sqrt(r.Share*(1-r.Share)/independent+z*z/(4*independent*independent))
	r.Low, r.High = max(0, middle-half), min(1, middle+half)
	return r
}
