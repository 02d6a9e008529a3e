package workload

import (
	"fmt"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/input"
)

// untilFailover stands in place of a fault's duration, and holds the fault until after writes resume. The
// form "failover:2m" also sets the limit.
const untilFailover = "failover"

func isHeld(text string) bool {
	return text == untilFailover || strings.HasPrefix(text, untilFailover+":")
}

// parseHeld returns the limit of a held fault.
func parseHeld(text string) (time.Duration, error) {
	if text == untilFailover {
		return load.FailoverLimit, nil
	}
	limit, err := input.Duration(strings.TrimPrefix(text, untilFailover+":"))
	if err != nil || limit <= 0 {
		return 0, fmt.Errorf("invalid limit in %q: want %s, or a limit above 0 such as %[2]s:2m", text, untilFailover)
	}
	return limit, nil
}

// spelledField returns one of the faultTimes in canonical form.
func spelledField(name, text string) (string, error) {
	if name != "for" {
		return spelledTime(text)
	}
	if !isHeld(text) {
		spelled, err := spelledTime(text)
		if err != nil {
			return "", fmt.Errorf("%w, or the word %s", err, untilFailover)
		}
		return spelled, nil
	}
	limit, err := parseHeld(text)
	if limit == load.FailoverLimit {
		return untilFailover, nil
	}
	return untilFailover + ":" + limit.String(), err
}
