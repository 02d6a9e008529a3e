package finding

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
)

// candidatesOf parses words such as "etcd/3/16/+-", with one status for each of the targets A and B:
// + for met, - for missed, ? for not judged and . for no result.
func candidatesOf(text string) (t Targets) {
	statuses := map[rune]judge.Status{'+': judge.Passed, '-': judge.TargetMissed, '?': judge.TargetNotJudged}
	for word := range strings.FieldsSeq(text) {
		parts := strings.Split(word, "/")
		t.Names = []string{"A", "B"}[:len(parts[3])]
		c := Candidate{Store: parts[0], Size: Position{Nodes: parts[1], Threads: parts[2]}, Statuses: map[string]judge.Status{}}
		for i, sign := range parts[3] {
			if status, judged := statuses[sign]; judged {
				c.Statuses[t.Names[i]] = status
			}
		}
		t.Candidates = append(t.Candidates, c)
	}
	return t
}

func TestTargetSentences(t *testing.T) {
	for name, c := range map[string]struct{ candidates, want string }{
		"one store meets":   {"e/3/8/- e/5/8/- z/3/8/+ z/5/8/+", "z meets A. e misses it. Measured with 8 threads."},
		"all meet":          {"e/3/8/+ z/3/8/+", "e and z meet A. Measured on 3 nodes with 8 threads."},
		"one store":         {"e/3/1/+ e/3/8/-", "e meets A with 1 thread. e misses it with 8 threads. Measured on 3 nodes."},
		"not judged":        {"e/3/8/? z/3/8/-", "No setup is known to meet the target. z misses A. e is not judged. Measured on 3 nodes with 8 threads."},
		"a missing result":  {"e/3/8/+.", "e is not judged against B. Measured on 3 nodes with 8 threads."},
		"a certain miss":    {"e/3/8/?-", "e misses B. Measured on 3 nodes with 8 threads."},
		"different misses":  {"e/3/8/+- z/3/8/-+", "No setup meets the targets. e misses B. z misses A. Measured on 3 nodes with 8 threads."},
		"a whole matrix":    {"e/1/1/+ e/1/8/+ e/3/1/+ e/3/8/+", "e meets A."},
		"a row of a matrix": {"e/1/1/+ e/1/8/- e/3/1/+ e/3/8/-", "e meets A with 1 thread. e misses it with 8 threads."},
		"a diagonal": {"e/1/1/+ e/1/8/- e/3/1/- e/3/8/+",
			"2 of 4 setups meet the target. e meets A on 1 node with 1 thread and on 3 nodes with 8 threads. e misses it on 1 node with 8 threads and on 3 nodes with 1 thread."},
	} {
		if got := strings.Join(candidatesOf(c.candidates).Sentences(), " "); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func TestATitleAboutTargetsCoversEveryStore(t *testing.T) {
	for candidates, want := range map[string][]string{
		"e/3/8/+ z/3/8/-": {"e meets A; z misses it", "1 of 2 setups meets the target"},
		"e/3/8/+ z/3/8/?": {"e meets A; z is not judged"},
	} {
		got := candidatesOf(candidates).Titles()
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", candidates, got, want)
		}
	}
}

func TestAStoreIsNamedOnlyWithItsOwnStatuses(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	verbs := map[string]string{"+": " meet", "-": " miss", "?": " not judged"}
	for range 500 {
		var words []string
		stores := []string{"ETCD", "NATS"}
		for _, store := range stores {
			for nodes := range 1 + random.IntN(3) {
				for threads := range 1 + random.IntN(2) {
					sign := string("+-?"[random.IntN(3)])
					words = append(words, strings.Join([]string{store, strconv.Itoa(nodes + 1), strconv.Itoa(threads + 1), sign}, "/"))
				}
			}
		}
		sentences := candidatesOf(strings.Join(words, " ")).Sentences()
		for _, store := range stores {
			for sign, verb := range verbs {
				has := slices.ContainsFunc(words, func(w string) bool { return strings.HasPrefix(w, store) && strings.HasSuffix(w, sign) })
				said := slices.ContainsFunc(sentences, func(s string) bool { return strings.Contains(s, store) && strings.Contains(s, verb) })
				if has != said {
					t.Fatalf("%v: %s has the status %s: %v, but the sentences are %q", words, store, sign, has, sentences)
				}
			}
		}
	}
}
