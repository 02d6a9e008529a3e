package document

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func TestFittedBlocksKeepEveryWordWhole(t *testing.T) {
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 1))
		var used []string
		text := func(maximum int) string {
			from := len(used)
			for range 1 + random.IntN(maximum) {
				used = append(used, fmt.Sprint(strings.Repeat("µ", random.IntN(10)), len(used)))
			}
			return strings.Join(used[from:], " ")
		}
		table := Table{Keys: 2, Rows: make([][]string, 3)}
		for range 1 + random.IntN(12) {
			longest := 1 + 7*random.IntN(2)
			table.Columns = append(table.Columns, Column{text(1), longest == 1})
			for i := range table.Rows {
				table.Rows[i] = append(table.Rows[i], text(longest))
			}
		}
		got := fit(Document{Headline(text(20)), Paragraph(text(40)), Facts(text(40)), table}, 80).render(Text)
		printed := strings.Fields(got)
		if longestLine(got) > 80 || slices.ContainsFunc(used, func(word string) bool { return !slices.Contains(printed, word) }) {
			t.Fatalf("seed %d:\n%s", seed, got)
		}
	}
}

func TestALongCommandCanStillBePasted(t *testing.T) {
	for command, want := range map[Command]string{
		"benchctl run --label 'a --b  c' --repeat 6": "  benchctl run \\\n    --label 'a --b  c' \\\n    --repeat 6\n",
		`benchctl run --label "a --b" --repeat 6`:    "  benchctl run --label \"a --b\" --repeat 6\n",
	} {
		if got := fit(command, 30).render(Text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
