package storename_test

import (
	"fmt"
	"html"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// knownStore is a store with the name that every view must give it.
type knownStore struct{ store, version, name string }

var knownStores = []knownStore{
	{"redis", "Valkey 8.0.1", "Valkey"},
	{"zookeeper", "ZooKeeper 3.8.0", "ZooKeeper"},
	{"old", "PostgreSQL 16.1", "PostgreSQL"},
	{"nats/edge", "nats-server 2.15.3", "NATS/edge"},
}

// usages are the places in which a user can write a word. A key is set if the word is one of two values.
var usages = []struct {
	name, key string
	write     func(r *comparisontest.Record, word string)
}{
	{"label", "label.config", func(r *comparisontest.Record, word string) { r.Labels = map[string]string{"config": word} }},
	{"option", "option.mode", func(r *comparisontest.Record, word string) { r.Options = map[string]string{"mode": word} }},
	{"parameter", "param.shape", func(r *comparisontest.Record, word string) { r.Params = map[string]string{"shape": word} }},
	{"setup", "label.setup", func(r *comparisontest.Record, word string) { r.Labels = map[string]string{selection.SetupLabel: word} }},
	{"workload", "", func(r *comparisontest.Record, word string) { r.Workload, r.WorkloadSHA256 = word, "w" }},
	{"file", "", func(r *comparisontest.Record, word string) { r.Imported, r.Source = true, word }},
}

// The law compares two archives that differ only in one word of the user. In the first, that word is a store's name
// or driver. In the second it is a stand-in, which has the same length and order but means nothing. All views of the
// two must differ only in that word, and those of the second must never show a store's selecting name.
func TestViewsKeepUserWordsAndNameStoresAlike(t *testing.T) {
	testenv.Slow(t)
	for seed := range uint64(len(knownStores) * len(usages)) {
		usage := usages[seed%uint64(len(usages))]
		random := rand.New(rand.NewPCG(seed, 127))
		first := int(seed) / len(usages)
		stores := slices.Concat(knownStores[first:], knownStores[:first])[:1+random.IntN(3)]
		threads := []int{16, 64}[:1+random.IntN(2)]
		word := stores[0].store
		if usage.key == "" || random.IntN(2) == 0 {
			word, _, _ = strings.Cut(word, "/")
		}
		standIn := word[:len(word)-1] + "q"
		viewsWith := func(t *testing.T, word string) map[string]string {
			words := []string{word}
			if usage.key != "" {
				words = append(words, "basic")
			}
			return renderViews(t, seed, plantRuns(seed, stores, threads, words, usage.write), usage.key)
		}
		t.Run(fmt.Sprintf("%s %s with %d stores", usage.name, word, len(stores)), func(t *testing.T) {
			got := viewsWith(t, word)
			for view, text := range viewsWith(t, standIn) {
				expectSameWords(t, view, got[view], strings.ReplaceAll(text, standIn, word))
				for _, s := range stores {
					expectOnlyName(t, view, text, s)
				}
			}
		})
	}
}

func plantRuns(seed uint64, stores []knownStore, threads []int, words []string, write func(*comparisontest.Record, string)) (all []comparisontest.Record) {
	random := rand.New(rand.NewPCG(seed, 1))
	for repeat := range 6 {
		for i, s := range stores {
			for _, count := range threads {
				for j, word := range words {
					rate := float64(100*count*(2+i)*(3+j)) * (1 + random.Float64()/50)
					latency := time.Duration(float64(count) * float64(time.Second) / rate)
					r := comparisontest.Record{
						Run: int64(len(all) + 1), Experiment: 1, Repeat: repeat, Store: s.store, StoreVersion: s.version, Nodes: 3, Threads: count,
						Phase: "set", Op: "set", Ops: 10_000, Throughput: rate, P50: latency, P99: 3 * latency,
					}
					write(&r, word)
					all = append(all, r)
				}
			}
		}
	}
	return all
}

// renderViews returns the text of each view, by its name.
func renderViews(t *testing.T, seed uint64, records []comparisontest.Record, key string) map[string]string {
	views := map[string]string{}
	add := func(name string, write func(*strings.Builder) error) {
		var b strings.Builder
		err := write(&b)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		views[name] = b.String()
	}
	c := comparisontest.Compare(t, records)
	c.Summarize(nil, nil)
	add("screen", func(b *strings.Builder) error { return compose.Printer{More: "--all"}.Print(b, c) })
	add("text", func(b *strings.Builder) error { return compose.Printer{}.Print(b, c) })
	noCharts := func(*concluded.Workload, string) ([]page.Chart, error) { return nil, nil }
	page, err := page.New(page.Review{Comparison: c, Draw: noCharts})
	if err != nil {
		t.Fatal(err)
	}
	add("HTML", func(b *strings.Builder) error { return page.WriteHTML(b) })
	views["HTML"] = visibleText(views["HTML"])
	if key != "" {
		sides, err := difference.By(c.Comparison, []string{key}, "basic")
		if err != nil {
			t.Fatal(err)
		}
		difference.Criteria{}.Judge(sides)
		add("sides", func(b *strings.Builder) error { return compose.Printer{}.PrintDifferences(b, sides, c) })
	}
	for i, name := range []string{"throughput", "answers", "grid", "history", "latency", "sweep", "threads", "tradeoff", "verdict"} {
		kind, _ := plot.Find(name)
		if kind.Fits(c.Workloads[0]) != nil {
			continue
		}
		f, err := kind.Make(c.Workloads[0], plot.Options{Brief: (int(seed)+i)%2 == 1})
		if err != nil { // the kind needs other runs
			continue
		}
		view := "plot " + name
		views[view+", footer"] = strings.Join(f.SlideFooter, "\n")
		f.SlideFooter = nil // whether these sentences are drawn depends on the width of the words
		add(view, func(b *strings.Builder) error { return f.Render(b, chart.SVG, chart.Page) })
		views[view] = visibleText(views[view])
	}
	if views["plot throughput"] == "" {
		t.Fatal("no chart was drawn")
	}
	return views
}

var (
	markup = regexp.MustCompile(`(?s)<(?:style|script|metadata)\b.*?</(?:style|script|metadata)>|<[^>]*>`)
	// selector matches the commands and terms that select runs.
	selector = regexp.MustCompile(`benchctl .*|store:\S+`)
)

func visibleText(page string) string { return html.UnescapeString(markup.ReplaceAllString(page, "\n")) }

// layout matches the keys that a legend puts before a label that a reader could take for a store, and the
// numbers, because the ticks of an axis depend on the space that is left.
var layout = regexp.MustCompile(`\b(?:setup|config) |\b\d[\d,.]*(?: [mµ]?s\b)?`)

// expectSameWords disregards the line breaks, which depend on the width of letters.
func expectSameWords(t *testing.T, view, got, want string) {
	t.Helper()
	a := strings.Fields(layout.ReplaceAllString(got, ""))
	b := strings.Fields(layout.ReplaceAllString(want, ""))
	i := 0
	for i < min(len(a), len(b)) && a[i] == b[i] {
		i++
	}
	if i < max(len(a), len(b)) {
		around := func(words []string) []string { return words[max(0, i-8):min(len(words), i+6)] }
		t.Errorf("%s has %s, want %s", view, around(a), around(b))
	}
}

func expectOnlyName(t *testing.T, view, text string, s knownStore) {
	t.Helper()
	text = selector.ReplaceAllString(text, "")
	other := regexp.MustCompile(`(?i).*\b` + s.store + `\b.*`).FindString(strings.ReplaceAll(text, s.name, "NAME"))
	if other != "" {
		t.Errorf("%s does not call %s %s in %q", view, s.store, s.name, other)
	}
}
