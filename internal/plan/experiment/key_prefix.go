package experiment

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/benchctl/benchctl/internal/text/limits"
)

// Drivers can rely on keys having at most 250 bytes and 20 parts. The prefix limits leave
// enough space for the longest key that a workload can generate.
var (
	maxKeyParts    = limits.KeyParts.Int()
	maxPrefixBytes = limits.KeyPrefixLength.Int()
	maxPrefixParts = limits.KeyPrefixParts.Int()
)

var keyPart = regexp.MustCompile(`^[A-Za-z0-9_.-]+$`)

// ParseKeyPrefix validates the prefix for the keys of all runs, and returns it without a
// trailing slash.
func ParseKeyPrefix(text string) (string, error) {
	prefix := strings.TrimSuffix(text, "/")
	path, absolute := strings.CutPrefix(prefix, "/")
	parts := strings.Split(path, "/")
	switch {
	case len(prefix) > maxPrefixBytes:
		return "", fmt.Errorf("invalid key prefix: it has %d bytes, and the limit is %d", len(prefix), maxPrefixBytes)
	case !absolute:
		return "", fmt.Errorf("invalid key prefix %q: want a slash and a name, such as /team/bench", text)
	case len(parts) > maxPrefixParts:
		return "", fmt.Errorf("invalid key prefix %q: it has %d parts, and the limit is %d", text, len(parts), maxPrefixParts)
	}
	for _, part := range parts {
		if !keyPart.MatchString(part) || part == "." || part == ".." {
			return "", fmt.Errorf(`invalid key prefix %q: each part must consist of ASCII letters, digits, "-", "_" and ".", and cannot be "." or ".."`, text)
		}
	}
	return prefix, nil
}

// checkKeyPrefix rejects a prefix that is invalid or that gives a run's keys too many
// parts.
func checkKeyPrefix(keyPrefix string, runs []PlannedRun) error {
	if keyPrefix == "" {
		return nil
	}
	if prefix, err := ParseKeyPrefix(keyPrefix); err != nil {
		return err
	} else if prefix != keyPrefix {
		return fmt.Errorf("invalid key prefix %q: omit the trailing slash", keyPrefix)
	}
	for _, run := range runs {
		const fixed = 3 // the run, the key space and the key's name
		depth := 0
		for _, own := range run.Load.Each() {
			depth = max(depth, own.Keys.Depth)
		}
		if parts := strings.Count(keyPrefix, "/") + fixed + depth; parts > maxKeyParts {
			return fmt.Errorf("keys of workload %s would have %d parts below the key prefix %s, and the limit is %d: shorten the prefix or reduce \"depth\"",
				run.Workload, parts, keyPrefix, maxKeyParts)
		}
	}
	return nil
}
