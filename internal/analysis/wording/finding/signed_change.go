package finding

import (
	"math"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
)

// SignedChange formats a difference as "−54 %" and "(−61 to −47)", or in percentage points if `absolute` is not nil.
// A text is empty if its value is unknown.
func SignedChange(relative, absolute *stats.Difference) (effect, interval string) {
	d := relative
	unit := " %"
	write := signedPercent
	bounds := format.Changes
	if absolute != nil {
		d = absolute
		unit = " pp"
		write = signedPoints
		bounds = format.PointsInterval
	}
	if math.IsNaN(d.Effect) || math.IsInf(d.Effect, 0) {
		return "", ""
	}
	effect = write(d.Effect) + unit
	switch bounds(d.Low, d.High) {
	case "":
		return effect, ""
	case format.NotEnoughData:
		return effect, "(" + format.NotEnoughData + ")"
	}
	return effect, "(" + write(d.Low) + " to " + write(d.High) + ")"
}

func signedPoints(fraction float64) string {
	return strings.Replace(strings.TrimSuffix(format.Points(fraction), " pp"), "-", "−", 1)
}

// signedPercent gives a small change one decimal, because thresholds are often a few percent.
func signedPercent(fraction float64) string {
	size := strings.TrimSuffix(format.Share(math.Abs(fraction)), " %")
	if math.Abs(fraction) < 0.0995 { // it rounds to less than 10 %
		size = strconv.FormatFloat(100*math.Abs(fraction), 'f', 1, 64)
	}
	switch {
	case fraction < 0:
		return "−" + size
	case fraction > 0:
		return "+" + size
	}
	return size
}
