//go:build !short

package answers_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/view/page"
)

//go:embed testdata/axe/axe.min.js
var axe string

// reviewedPage writes the report for a synthetic comparison of three stores and returns its
// URL. One store has a long name without spaces and an equally long option.
func reviewedPage(t *testing.T) string {
	t.Helper()
	return reportOfStores(t, []string{"etcd", "zookeeper", longName})
}

var longName = strings.Repeat("a-very-long-name-", 6)

// reportOfStores writes the report for a synthetic matrix of the stores and returns its URL.
func reportOfStores(t *testing.T, stores []string, moreWorkloads ...string) string {
	t.Helper()
	var records []comparisontest.Record
	id := int64(0)
	for repeat := range 8 {
		for s, store := range stores {
			for _, nodes := range []int{1, 3} {
				for _, threads := range []int{1, 10} {
					id++
					for o, op := range []string{"create", "set", "delete"} {
						base := float64(250*(s+1)*(o+8)) / float64(nodes) * (1 + 0.01*float64((repeat*7+s*3+o)%8))
						records = append(records, comparisontest.Record{
							Run: id, Experiment: 7, Repeat: repeat, Store: store, Nodes: nodes, Threads: threads, Phase: op, Op: op, Ops: 100_000, Throughput: base * float64(threads),
							P50: time.Duration(1e9 / base), P90: time.Duration(2e9 / base), P99: time.Duration(5e9 / base), P999: time.Duration(9e9 / base), Max: time.Duration(3e10 / base),
							Options: map[string]string{"endpoint": strings.Repeat("x", 90)}, Durability: []driver.Durability{"fsync", "memory"}[s%2], Promised: "linearizable", Reads: "linearizable",
							Cost: record.Cost{Ops: 1000, CPUSeconds: 1.5, RSSBytes: 1 << 28}, Warnings: []string{fmt.Sprintf("load generator used %d %% of the machine's 2 cores", 90+repeat)},
							Machine: "Able", Folder: "ext4",
						})
					}
				}
			}
		}
	}
	if len(moreWorkloads) > 0 { // one setting keeps the page small
		records = slices.DeleteFunc(records, func(r comparisontest.Record) bool { return r.Nodes == 1 || r.Threads == 1 || r.Op != "set" })
	}
	first := records
	for i, name := range moreWorkloads {
		for _, r := range first {
			r.Run, r.Workload = r.Run+int64(i+1)*id, name
			records = append(records, r)
		}
	}
	c := comparisontest.Compare(t, records)
	differences, err := difference.Criteria{}.Split(c.Comparison, nil, "")
	if err != nil {
		t.Fatal(err)
	}
	drawn := deck.Drawing{From: &comparisontest.Detailed{}}
	made, err := page.New(page.Review{
		Comparison: c, Differences: differences, Archive: "a.db", Command: "benchctl report -o " + strings.Repeat("folder/", 30),
		Experiments: []record.Experiment{{ID: 7, Seed: 42, Command: "benchctl run --store etcd"}},
		Draw: func(w *concluded.Workload, suffix string) ([]page.Chart, error) {
			return drawn.Workload(t.Context(), w, suffix)
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "index.html")
	if err := cmdenv.Create(file, made.WriteHTML); err != nil {
		t.Fatal(err)
	}
	return "file://" + file
}

// browser starts Chromium, or skips the test if it is not installed.
func browser(t *testing.T, more ...chromedp.ExecAllocatorOption) context.Context {
	t.Helper()
	program := testenv.NeedProgram(t, testenv.Chromium, "chromium")
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(program), chromedp.NoSandbox, chromedp.UserDataDir(t.TempDir()), chromedp.WSURLReadTimeout(time.Minute),
		chromedp.DisableGPU, chromedp.Flag("disable-smooth-scrolling", true))
	allocated, stop := chromedp.NewExecAllocator(t.Context(), append(options, more...)...)
	t.Cleanup(stop)
	ctx, end := chromedp.NewContext(allocated)
	t.Cleanup(end)
	if err := chromedp.Do(ctx); err != nil {
		t.Fatal(err)
	}
	return ctx
}

// evaluated returns the value of a JavaScript expression in the page.
func evaluated[T any](ctx context.Context, t *testing.T, expression string) T {
	t.Helper()
	value, err := chromedp.Run(ctx, chromedp.Evaluate[T](expression, chromedp.EvalAwaitPromise))
	if err != nil {
		t.Fatal(err)
	}
	return value
}

// navigateBy performs an action that leaves the page, and waits for the next page. A script that is
// evaluated during the navigation would fail.
func navigateBy(ctx context.Context, t *testing.T, action chromedp.Action[chromedp.Void]) {
	t.Helper()
	if _, err := chromedp.RunResponse(ctx, action); err != nil {
		t.Fatal(err)
	}
}

// followLink clicks the link that an expression returns, and waits for its page.
func followLink(ctx context.Context, t *testing.T, link string) {
	t.Helper()
	navigateBy(ctx, t, chromedp.Evaluate[chromedp.Void](link+".click()"))
}

// media emulates a CSS media type and a preferred colour scheme.
func media(medium, scheme string) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: medium, Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}})
		return err
	})
}

// scripts enables or disables JavaScript.
func scripts(run bool) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: !run})
		return err
	})
}

// expectAccessible runs axe on the page. It first removes chart strokes and glyphs that
// have no role or title. These elements are irrelevant to axe but take most of its time.
func expectAccessible(ctx context.Context, t *testing.T) {
	t.Helper()
	evaluated[bool](ctx, t, `document.querySelectorAll("svg :is(use, path):empty:not([role], [tabindex], [aria-label])").forEach(e => e.remove());`+axe+";true")
	found := evaluated[[]string](ctx, t, `axe.run(document, {runOnly: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"], resultTypes: ["violations"], selectors: false}).then(r => {
		if (r.passes.length < 20) throw "axe did not look";
		return r.violations.map(v => [v.id, v.help, v.nodes[0].html.slice(0, 300), v.nodes[0].failureSummary].join(": "))
	})`)
	for _, violation := range found {
		t.Error(violation)
	}
}

func TestAxeChecksum(t *testing.T) {
	readme, err := os.ReadFile("testdata/axe/README.md")
	if err != nil {
		t.Fatal(err)
	}
	if sum := fmt.Sprintf("%x", sha256.Sum256([]byte(axe))); !strings.Contains(string(readme), sum) {
		t.Errorf("axe.min.js has SHA-256 %s, which its README does not name", sum)
	}
}

func TestReportInABrowser(t *testing.T) {
	t.Parallel()
	address := reviewedPage(t)
	ctx := browser(t)
	do := func(t *testing.T, steps ...chromedp.Action[chromedp.Void]) {
		t.Helper()
		if err := chromedp.Do(ctx, steps...); err != nil {
			t.Fatal(err)
		}
	}
	in := func(scheme string, width, height int64) chromedp.Action[chromedp.Void] {
		return chromedp.Steps(chromedp.EmulateViewport(width, height), media("", scheme), chromedp.Navigate(address))
	}
	for _, c := range []struct {
		name, scheme  string
		width, height int64
	}{{"desktop", "light", 1280, 800}, {"desktop, dark", "dark", 1280, 800}, {"phone", "light", 360, 740}, {"phone, dark", "dark", 360, 740}} {
		t.Run(c.name, func(t *testing.T) {
			do(t, in(c.scheme, c.width, c.height))
			keepPicture(ctx, t, strings.ReplaceAll(c.name, ", ", "-"))
			if wide := evaluated[int64](ctx, t, `document.documentElement.scrollWidth`); wide > c.width {
				t.Errorf("the page is %d wide", wide)
			}
			shown := evaluated[[]string](ctx, t, `[...document.querySelectorAll("figure svg")].filter(s => s.getBoundingClientRect().width > 0).map(s => s.parentElement.className)`)
			figures := evaluated[int](ctx, t, `document.querySelectorAll("figure").length`)
			if figures < 8 || strings.Join(shown, "") != strings.Repeat(c.scheme, figures) {
				t.Errorf("pictures that are shown: %q", shown)
			}
			// Verdicts must be visible without horizontal scrolling.
			if aside := evaluated[int](ctx, t, `[...document.querySelectorAll("td[data-of='verdict']")].filter(e => e.getBoundingClientRect().right > innerWidth).length`); aside > 0 {
				t.Errorf("%d verdicts are out of sight", aside)
			}
			// axe skips collapsed tables.
			evaluated[bool](ctx, t, `document.querySelectorAll("details").forEach(d => d.open = true), true`)
			if c.name == "desktop" {
				expectTablesFit(ctx, t)
			} else { // charts are the same in every case, and take most of axe's time
				evaluated[bool](ctx, t, `document.querySelectorAll("svg").forEach(s => s.replaceChildren()), true`)
			}
			expectAccessible(ctx, t)
			if minimum := evaluated[float64](ctx, t, leastContrast); minimum < 4.5 {
				t.Errorf("a text has a contrast of %.2f", minimum)
			}
		})
	}
	t.Run("several workloads", func(t *testing.T) {
		dir := t.TempDir()
		deckOf(t, dir, bothSuites(t)) // only an archive has a review
		do(t, chromedp.EmulateViewport(1280, 800), media("", "light"), chromedp.Navigate("file://"+filepath.Join(dir, "index.html")))
		if !evaluated[bool](ctx, t, `document.querySelector(".part table th[scope=row]").getBoundingClientRect().bottom < innerHeight`) {
			t.Error("the table does not begin on the first screen")
		}
		evaluated[bool](ctx, t, `document.querySelectorAll("svg").forEach(s => s.replaceChildren()), true`)
		expectAccessible(ctx, t)
	})
	firstLine := "Create requests per second · " + longName + ", 3 nodes"
	t.Run("keyboard", func(t *testing.T) {
		do(t, in("light", 1280, 800))
		// The Tab key must reach every link, button, table and chart, with visible focus.
		all := evaluated[int](ctx, t, `[...document.querySelectorAll("a, button, summary, [tabindex='0']")].filter(e => e.checkVisibility()).length`)
		reached := map[string]bool{}
		for range all {
			do(t, chromedp.KeyEvent(kb.Tab))
			reached[evaluated[string](ctx, t, `(() => { const e = document.activeElement; if (getComputedStyle(e).outlineStyle === "none") return "unseen " + e.outerHTML.slice(0, 80); return String([...document.querySelectorAll("*")].indexOf(e)) })()`)] = true
		}
		if len(reached) != all {
			t.Errorf("of %d that take part %d were reached", all, len(reached))
		}
		for of := range reached {
			if strings.HasPrefix(of, "unseen") {
				t.Errorf("%s has the focus, and nothing shows it", of)
			}
		}
		do(t, chromedp.Focus("figure .chart"), chromedp.KeyEvent(kb.ArrowRight), chromedp.KeyEvent(kb.ArrowRight))
		second := evaluated[string](ctx, t, `document.querySelector("figure .value:not(.hidden)").textContent`)
		if second != firstLine+" · 10: 20,700, runs from 20,000 to 21,400" {
			t.Errorf("the arrow keys come to %q", second)
		}
		do(t, chromedp.KeyEvent(kb.Escape))
		if n := evaluated[int](ctx, t, `document.querySelectorAll(".value:not(.hidden)").length`); n != 0 {
			t.Errorf("%d values are shown after Escape", n)
		}
	})
	t.Run("series are hidden and shown", func(t *testing.T) {
		do(t, in("light", 1280, 800))
		const shown = `[...document.querySelectorAll("figure")[0].querySelectorAll(".light [data-series='0']")].filter(e => e.getBoundingClientRect().width > 0).length`
		before := evaluated[int](ctx, t, shown)
		do(t, chromedp.Focus(".series button"), chromedp.KeyEvent(" "))
		if after := evaluated[int](ctx, t, shown); before == 0 || after != 0 {
			t.Errorf("%d parts of the series were shown, and %d when it is hidden", before, after)
		}
		do(t, chromedp.KeyEvent(" "))
		if again := evaluated[int](ctx, t, shown); again != before {
			t.Errorf("%d parts of %d are shown again", again, before)
		}
	})
	t.Run("a value beneath the pointer", func(t *testing.T) {
		do(t, in("light", 1280, 800))
		at := evaluated[[]float64](ctx, t, `(() => { const c = document.querySelector(".light circle"); c.scrollIntoView({block: "center"}); const r = c.getBoundingClientRect(); return [r.x + r.width/2, r.y + r.height/2] })()`)
		do(t, chromedp.MouseEvent("mouseMoved", at[0], at[1]))
		if text := evaluated[string](ctx, t, `document.querySelector("figure .value:not(.hidden)")?.textContent ?? ""`); text != firstLine+" · 1: 2,070, runs from 2,000 to 2,140" {
			t.Errorf("the pointer shows %q", text)
		}
	})
	t.Run("without scripts", func(t *testing.T) {
		do(t, scripts(false), in("light", 1280, 800))
		defer do(t, scripts(true))
		titles, cells := evaluated[int](ctx, t, `document.querySelectorAll("circle title").length`), evaluated[int](ctx, t, `document.querySelectorAll("details td").length`)
		if titles == 0 || cells == 0 {
			t.Errorf("%d values have a title, %d stand in tables", titles, cells)
		}
	})
	t.Run("on paper", func(t *testing.T) {
		do(t, in("dark", 1280, 800))
		// Nothing may be clipped at the printable width of A4.
		do(t, media("print", "dark"), chromedp.EmulateViewport(703, 1000))
		defer do(t, media("", "light"))
		cut := evaluated[[]string](ctx, t, `[...document.querySelectorAll("body *")].filter(e => !e.closest("svg") || e.tagName === "svg").filter(e => e.getBoundingClientRect().right > innerWidth + 1).map(e => e.outerHTML.slice(0, 120))`)
		if len(cut) > 0 {
			t.Errorf("%d elements are cut, such as %s", len(cut), cut[0])
		}
		if dark := evaluated[int](ctx, t, `[...document.querySelectorAll(".dark")].filter(e => e.getBoundingClientRect().width > 0).length`); dark != 0 {
			t.Errorf("%d pictures are dark", dark)
		}
		pdf, err := chromedp.Run(ctx, chromedp.PrintToPDF(chromedp.PDFPreferCSSPageSize()))
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.HasPrefix(pdf, []byte("%PDF")) {
			t.Error("no PDF was printed")
		}
		if dir := os.Getenv("PAGE_PICTURES"); dir != "" {
			if err := os.WriteFile(filepath.Join(dir, "page.pdf"), pdf, 0o644); err != nil {
				t.Fatal(err)
			}
		}
	})
}

// expectTablesFit fails if a table must be scrolled sideways, including a collapsed table.
func expectTablesFit(ctx context.Context, t *testing.T) {
	t.Helper()
	for _, table := range evaluated[[]string](ctx, t, `document.querySelectorAll("details").forEach(d => d.open = true),
		[...document.querySelectorAll("table")].map(e => e.parentElement).filter(e => e.scrollWidth > e.clientWidth).map(e => e.scrollWidth + " px: " + e.querySelector("tr").innerText)`) {
		t.Errorf("a table overflows with %s", table)
	}
}

// expectOnFirstScreen checks that each selector matches parts of the page outside its appendix, none of which needs scrolling.
func expectOnFirstScreen(ctx context.Context, t *testing.T, selectors ...string) {
	t.Helper()
	const visible = `(all => all.length > 0 && all.every(e => e.getBoundingClientRect().bottom <= innerHeight))`
	for _, part := range selectors {
		if !evaluated[bool](ctx, t, visible+`([...document.querySelectorAll(":is(#summary, .part:first-child) `+part+`")].filter(e => !e.closest("#appendix")))`) {
			t.Errorf("%s is not on the first screen", part)
		}
	}
}

func TestReportLayoutInABrowser(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	open := func(t *testing.T, name, address string) {
		t.Helper()
		if err := chromedp.Do(ctx, chromedp.EmulateViewport(1280, 800), chromedp.Navigate(address)); err != nil {
			t.Fatal(err)
		}
		keepPicture(ctx, t, "layout-"+name)
	}
	six := []string{"consul", "etcd", "nats", "raftembed", "redis", "zookeeper"}
	t.Run("first screen", func(t *testing.T) {
		open(t, "first-screen", reportOfStores(t, []string{"etcd", "nats", "zookeeper"}))
		expectOnFirstScreen(ctx, t, ".on-topic", ".slide .light circle") // a table of 48 rows follows the chart
		expectTablesFit(ctx, t)
		open(t, "first-screen-of-two", reportOfStores(t, []string{"etcd", "zookeeper"}))
		expectOnFirstScreen(ctx, t, ".on-topic", ".ranking table")
		expectTablesFit(ctx, t)
	})
	t.Run("first screen of a laptop", func(t *testing.T) {
		dir := t.TempDir()
		clitest.ArchiveOutput(t, clitest.UnpackArchive(t, "archives/both-suites-4-repeated.db.gz"), "report", "2,3", "-o", dir)
		open(t, "laptop", "file://"+filepath.Join(dir, "index.html"))
		testenv.Must(t, chromedp.Do(ctx, chromedp.EmulateViewport(1280, 720)))
		expectOnFirstScreen(ctx, t, "> p:first-child", "tr:nth-child(-n+4)")
		const visible = `[...document.querySelectorAll("figure")].filter(f => f.checkVisibility()).length`
		slides := evaluated[float64](ctx, t, `document.querySelectorAll(".part figure").length`)
		shown := evaluated[float64](ctx, t, visible)
		if shown != slides || slides < 3 {
			t.Errorf("%v charts are in view, want only the %v slides", shown, slides)
		}
		testenv.Must(t, chromedp.Do(ctx, chromedp.EmulateViewport(390, 800)))
		keepPicture(ctx, t, "layout-phone")
		const cutOff = `[...document.querySelectorAll("html, .part .chart, .part > .scroll")].filter(e => e.scrollWidth > e.clientWidth + 1).map(e => e.className)`
		for _, class := range evaluated[[]string](ctx, t, cutOff) {
			t.Errorf("a phone cuts off an element of the class %q", class)
		}
		testenv.Must(t, chromedp.Do(ctx, chromedp.EmulateViewport(1280, 720)))
		shown = evaluated[float64](ctx, t, `document.querySelector("#appendix > summary").click(); `+visible)
		if shown <= slides {
			t.Errorf("%v charts are in view after a click on the appendix, want more than %v", shown, slides)
		}
		expectTablesFit(ctx, t)
	})
	t.Run("six stores", func(t *testing.T) {
		open(t, "six-stores", reportOfStores(t, six))
		expectTablesFit(ctx, t)
	})
	t.Run("several workloads and a long name", func(t *testing.T) {
		open(t, "several-workloads", reportOfStores(t, append(six[1:], longName), "second"))
		expectTablesFit(ctx, t)
	})
}

// keepPicture saves a screenshot if $PAGE_PICTURES names a directory.
func keepPicture(ctx context.Context, t *testing.T, name string) {
	t.Helper()
	dir := os.Getenv("PAGE_PICTURES")
	if dir == "" {
		return
	}
	picture, err := chromedp.Run(ctx, chromedp.FullScreenshot(100))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, name+".png"), picture, 0o644); err != nil {
		t.Fatal(err)
	}
}

// leastContrast is JavaScript that returns the lowest WCAG 2.1 contrast ratio of any text
// in the page.
const leastContrast = `(() => {
	const parts = c => c.match(/[\d.]+/g).map(Number);
	const light = c => { const [r, g, b] = c.slice(0, 3).map(v => v / 255).map(v => v <= 0.04045 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4); return 0.2126 * r + 0.7152 * g + 0.0722 * b };
	const ground = e => { for (; e; e = e.parentElement) { const c = parts(getComputedStyle(e).backgroundColor); if (c.length < 4 || c[3] > 0) return c } return [255, 255, 255] };
	let least = 21;
	for (const e of document.querySelectorAll("body *:not(svg *)")) {
		if (![...e.childNodes].some(n => n.nodeType === 3 && n.textContent.trim()) || e.getBoundingClientRect().width === 0) continue;
		const [a, b] = [light(parts(getComputedStyle(e).color)), light(ground(e))].sort((x, y) => y - x);
		least = Math.min(least, (a + 0.05) / (b + 0.05));
	}
	return least;
})()`
