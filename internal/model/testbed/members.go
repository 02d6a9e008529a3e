package testbed

import (
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file writes and reads the note in which a run records the members of an existing cluster.

// notePrefix is in the archives of earlier releases, so it must not change.
const notePrefix = "the cluster reports "

// MembersNote returns the entry of Guarantees.Notes that lists all members, whether or not they vote.
func MembersNote(all []driver.Member) string {
	var names []string
	for _, m := range all {
		names = append(names, m.Name)
	}
	slices.Sort(names)
	return notePrefix + format.Count(len(names), "member") + ": " + strings.Join(names, ", ")
}

// nouns holds the stores' own terms for a member that does not vote.
var nouns = map[string]string{
	"etcd":      "learner",
	"redis":     "syncing replica",
	"zookeeper": "observer",
}

// NonVoters describes the members that a run's node count omits, as in "2 observers". It returns ""
// if there were none, or if the members are unknown.
func NonVoters(r *record.Run, g *driver.Guarantees) string {
	extra := countMembers(g.Notes) - r.Nodes
	if extra <= 0 {
		return ""
	}
	noun, known := nouns[storename.Driver(r.Store)]
	if !known {
		noun = "non-voter"
	}
	return format.Count(extra, noun)
}

// countMembers returns the number of members in a [MembersNote], or 0 if there is no such note.
func countMembers(notes []string) int {
	for _, note := range notes {
		rest, found := strings.CutPrefix(note, notePrefix)
		number, _, _ := strings.Cut(rest, " members: ")
		n, err := strconv.Atoi(number)
		if found && err == nil {
			return n
		}
	}
	return 0
}
