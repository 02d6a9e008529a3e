package history

import (
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/values/metric"
)

// describeRecurring describes the bad results among the newest of a line, if they keep coming back.
// The search for levels disregards them as outliers.
func (h *History) describeRecurring(l *Line) string {
	const fewestEpisodes, leastExcess, deviations = 3, 0.2, 8
	if l.Metric.Better == "" || l.Fixed {
		return ""
	}
	from, until := l.around(len(l.Values))
	var points []int
	var scores []float64
	for at := max(from, until-longestReference); at < until; at++ {
		score := logarithm(l.Values[at])
		if l.Metric.Better == metric.Higher {
			score = -score
		}
		if !math.IsNaN(score) && !l.driftsAt(at) {
			points, scores = append(points, at), append(scores, score)
		}
	}
	n := len(scores)
	if n < lasting {
		return ""
	}
	// The better half gives the level and the noise, because half of the results may be bad.
	sorted := slices.Sorted(slices.Values(scores))
	usual := sorted[n*2/5]
	limit := usual + max(leastExcess, deviations*(usual-sorted[n/10]))
	var good, bad []float64
	episodes, last := 0, -2
	for i, score := range scores {
		if score <= limit {
			good = append(good, l.Values[points[i]])
			continue
		}
		if last < i-1 {
			episodes++
		}
		bad, last = append(bad, l.Values[points[i]]), i
	}
	if episodes < fewestEpisodes || n-last > lasting || l.Metric.Unit == metric.Fraction && math.Abs(median(bad)-median(good)) < l.Metric.AbsoluteMargin {
		return ""
	}
	return fmt.Sprintf("%s was about %s instead of %s in %d of the newest %d results of [%s], last on %s", h.Subject(l),
		l.Format(median(bad)), l.Format(median(good)), len(bad), n, l.Series.Name, h.Date(l.Series.Points[points[last]].Time))
}
