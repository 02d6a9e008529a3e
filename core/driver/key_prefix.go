package driver

import (
	"cmp"
	"regexp"
	"strings"
)

// DefaultKeyPrefix is the directory of all keys unless the user chooses another.
const DefaultKeyPrefix = "/benchctl"

// Root returns the prefix of the keys of all runs, without a trailing slash. On an
// external cluster a driver must read and write only below this prefix, even for probes
// and its own bookkeeping. It must not need any permission outside the prefix.
func (s Setup) Root() string { return cmp.Or(s.KeyPrefix, DefaultKeyPrefix) }

// runDirectory matches the name of the directory of a run or of a conformance case.
var runDirectory = regexp.MustCompile(`^([0-9]+-[0-9a-f]{8,}|check-[0-9a-z]{12,}-[^/]+)(/|$)`)

// RunPrefix returns the directory, without a trailing slash, of the run on an existing
// cluster that wrote a key. It returns false for any other key, even one below [Setup.Root].
func (s Setup) RunPrefix(key string) (prefix string, ok bool) {
	rest, below := strings.CutPrefix(key, s.Root()+"/")
	name := runDirectory.FindStringSubmatch(rest)
	if !below || name == nil {
		return "", false
	}
	return s.Root() + "/" + name[1], true
}
