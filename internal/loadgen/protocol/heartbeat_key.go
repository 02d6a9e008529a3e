package protocol

import (
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// This file defines the value of a run's heartbeat key. The value is the evidence that benchctl
// wrote a directory, because another application may use the same key names.

// HeartbeatValue returns the nth heartbeat of the run in a directory.
func HeartbeatValue(directory string, n int64) []byte {
	return strconv.AppendInt([]byte(signature(directory)), n, 10)
}

func signature(directory string) string { return "benchctl " + path.Base(directory) + " " }

var (
	// counter allows for six years of heartbeats, and is too short for a Unix time.
	counter = regexp.MustCompile(`^[1-9][0-9]{0,7}$`)
	// startTime matches the Unix time in a directory's name, and the random number that may follow.
	startTime = regexp.MustCompile(`/[1-9][0-9]*-([0-9a-f]{8})([0-9a-f]{8})?$`)
	// earliestStart precedes the first release.
	earliestStart = time.Date(2025, time.January, 1, 0, 0, 0, 0, time.UTC)
)

const maxClockOffset = 24 * time.Hour

// IsHeartbeat reports whether a value is a heartbeat of the run in a directory. Plugins of earlier
// releases write a bare counter, which is valid only if the directory is named after a time at
// which a run could have started.
func IsHeartbeat(directory, value string, now time.Time) bool {
	count, signed := strings.CutPrefix(value, signature(directory))
	return counter.MatchString(count) && (signed || hasPlausibleStart(directory, now))
}

func hasPlausibleStart(directory string, now time.Time) bool {
	match := startTime.FindStringSubmatch(directory)
	if match == nil {
		return false
	}
	seconds, err := strconv.ParseInt(match[1], 16, 64)
	start := time.Unix(seconds, 0)
	return err == nil && start.After(earliestStart) && start.Before(now.Add(maxClockOffset))
}
