package selection

import (
	"errors"
	"math"
	"strconv"
	"strings"
	"time"
)

// ParseAge parses a number of hours, days or weeks. It rejects minutes, because a user who
// writes 6m probably means months.
func ParseAge(text string) (time.Duration, error) {
	const day = 24 * time.Hour
	for unit, each := range map[string]time.Duration{"h": time.Hour, "d": day, "w": 7 * day} {
		number, has := strings.CutSuffix(text, unit)
		if n, err := strconv.ParseUint(number, 10, 63); has && err == nil && n <= uint64(math.MaxInt64/each) {
			return time.Duration(n) * each, nil
		}
	}
	return 0, errors.New("want hours, days or weeks, such as 36h, 90d or 26w (six months)")
}
