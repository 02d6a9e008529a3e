package selection

import (
	"errors"
	"math"
	"regexp"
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

var (
	agePattern  = regexp.MustCompile(`^[\d.]+[a-zA-Z]+$`)
	timePattern = regexp.MustCompile(`^(today|yesterday|\d{4}-\d\d(-\d\d)?|\d+[hdw])($|\.\.)`)
)

// resolveTime returns the date or timestamp that a relative time stands for. It returns other
// words unchanged. An age is an instant, so it is valid only as a bound.
func (e *expander) resolveTime(key, word string, bound bool) (string, error) {
	switch {
	case word == "today":
		return e.Now.Format(time.DateOnly), nil
	case word == "yesterday":
		return e.Now.AddDate(0, 0, -1).Format(time.DateOnly), nil
	case !agePattern.MatchString(word):
		return word, nil
	}
	age, err := ParseAge(word)
	if err != nil {
		return "", shorthandErrorf("%s:%s: %v", key, word, err)
	}
	if !bound {
		return "", shorthandErrorf("%s:%s: write since:%[2]s for newer runs, or until:%[2]s for older runs", key, word)
	}
	return e.Now.Add(-age).Format(time.RFC3339), nil
}
