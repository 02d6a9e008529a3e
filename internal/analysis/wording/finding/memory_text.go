package finding

import (
	"strings"

	"github.com/benchctl/benchctl/internal/text/format"
)

const inMemory = "in memory"

// noteMemory adds to a finding that the nodes kept their data in memory, unless it says so already.
func (s *Findings) noteMemory(text string) string {
	if s.RunsInMemory == 0 || text == "" || strings.Contains(text, inMemory) {
		return text
	}
	return text + " (data " + inMemory + format.If(s.RunsInMemory < s.Runs, " in some runs") + ")"
}

// StateReservedMemory returns a clause on the options that reserve the servers' memory.
func StateReservedMemory(options string) string {
	return "memory reserved by " + options + " is not ranked against another store's"
}
