package exchange

import (
	"fmt"
	"slices"
	"strings"
)

// An Answer is something that the user must say about a table. Capitals in it are placeholders.
type Answer struct {
	Heading string // the column that it is about; empty for a value that the file lacks
	Text    string // the column's meaning, or NAME=VALUE
}

// IncompleteError reports everything that keeps a table from being read, so that one more command is enough.
type IncompleteError struct {
	Problems     []string
	Answers      []Answer
	Headings     []string // each with its meaning
	LacksThreads bool
}

// Add records a problem and the answer that solves it, unless that answer is already needed.
func (e *IncompleteError) Add(problem string, answer Answer) {
	if !slices.Contains(e.Answers, answer) {
		e.Problems = append(e.Problems, problem)
		e.Answers = append(e.Answers, answer)
	}
}

func (e *IncompleteError) Error() string {
	const maxListed = 6
	if len(e.Problems) > maxListed {
		return fmt.Sprintf("%s; and %d more", strings.Join(e.Problems[:maxListed], "; "), len(e.Problems)-maxListed)
	}
	return strings.Join(e.Problems, "; ")
}
