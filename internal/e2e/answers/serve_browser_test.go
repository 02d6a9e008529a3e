//go:build !short

package answers_test

import (
	"context"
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

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// hostileLabel runs a script if a page does not escape it.
const hostileLabel = `<img src=x onerror="document.title='hacked'"><script>document.title='hacked'</script>`

const tableScrolls = `[...document.querySelectorAll(".scroll")].some(e => e.scrollWidth > e.clientWidth)`

func TestListsOfAUsedArchiveFitTheScreen(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	address := clitest.Served(t, clitest.ReleaseArchive(t, "fe603a43"))
	for i, page := range []string{"", "runs", "runs?page=2", "experiments", "experiments/1", "workloads", "plugins"} {
		testenv.Must(t, chromedp.Do(ctx, chromedp.EmulateViewport(1280, 800), chromedp.Navigate(address+page)))
		keepPicture(ctx, t, fmt.Sprint("used-", i))
		if evaluated[bool](ctx, t, tableScrolls+" || document.documentElement.scrollWidth > innerWidth") {
			t.Errorf("/%s is too wide", page)
		}
	}
}

func TestTheFirstPageInABrowser(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	for _, name := range []string{"both-suites-5", "invented-weeks"} { // the slides of twelve weeks load afterwards
		address := clitest.Served(t, clitest.UnpackArchive(t, "archives/"+name+".db.gz"))
		for _, width := range []int64{360, 1280} {
			testenv.Must(t, chromedp.Do(ctx, chromedp.EmulateViewport(width, 770), chromedp.Navigate(address)))
			clitest.Eventually(t, "the slides", func() bool { return evaluated[bool](ctx, t, `!!document.querySelector(".deck svg")`) })
			keepPicture(ctx, t, fmt.Sprint("first-", name, "-", width))
			evaluated[bool](ctx, t, `document.querySelector(".menu").open = true`)
			if wide := evaluated[int64](ctx, t, `document.documentElement.scrollWidth`); wide > width {
				t.Errorf("%s: the page is %d wide, and the screen %d", name, wide, width)
			}
			evaluated[bool](ctx, t, `document.body.click(); true`)
			expectAccessible(ctx, t)
		}
	}
	evaluated[bool](ctx, t, `document.querySelectorAll("[value='12'], [value='5']").forEach(e => e.click()); true`)
	followLink(ctx, t, `document.querySelector(".buttons button")`)
	if sides := evaluated[string](ctx, t, `document.forms[0].baseline.value + " " + document.forms[0].select.value`); sides != "experiment:5 experiment:12" {
		t.Errorf("the ticked experiments compare %q", sides)
	}
}

func TestTheArchiveInABrowser(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	file := filepath.Join(t.TempDir(), "a.db")
	if s := clitest.Start(t, file, "run", "--store", "memory,raftembed", "--nodes", "1", "--threads", "2,4", "--repeat", "2", "--duration", "30ms", "--warmup", "10ms", "--label", "host="+hostileLabel); s.Wait() != 0 {
		t.Fatal(s.Stderr.String())
	}
	address := clitest.Served(t, file)
	do := func(t *testing.T, steps ...chromedp.Action[chromedp.Void]) {
		t.Helper()
		if err := chromedp.Do(ctx, steps...); err != nil {
			t.Fatal(err)
		}
	}
	const rows = `document.querySelectorAll("tbody tr td:first-child a").length`

	for _, page := range []string{"", "runs", "experiments", "experiments/1", "runs/1", "compare", "charts", "charts/history", "sql?query=select+*+from+runs", "workloads", "plugins", "live"} {
		name, _, _ := strings.Cut("serve-"+strings.ReplaceAll(page, "/", "-"), "?")
		t.Run(name, func(t *testing.T) {
			for _, c := range []struct {
				name, scheme  string
				width, height int64
			}{{"wide", "light", 1280, 800}, {"phone", "dark", 360, 740}} {
				do(t, chromedp.EmulateViewport(c.width, c.height), media("", c.scheme), chromedp.Navigate(address+page))
				keepPicture(ctx, t, name+"-"+c.name)
				if wide := evaluated[int64](ctx, t, `document.documentElement.scrollWidth`); wide > c.width {
					t.Errorf("on a %s screen the page is %d wide", c.name, wide)
				}
				if c.name == "wide" && name != "serve-sql" && evaluated[bool](ctx, t, tableScrolls) {
					t.Error("a table does not fit a wide screen")
				}
			}
			if title := evaluated[string](ctx, t, `document.title`); !strings.Contains(title, "a.db") {
				t.Errorf("the title is %q", title)
			}
			expectAccessible(ctx, t)
		})
	}
	t.Run("a selection", func(t *testing.T) {
		do(t, chromedp.EmulateViewport(1280, 800), chromedp.Navigate(address+"runs"))
		if n := evaluated[int](ctx, t, rows); n != 8 {
			t.Fatalf("%d runs are listed", n)
		}
		evaluated[bool](ctx, t, `document.querySelector(".filters details").open = true`)
		do(t, chromedp.Focus("#select"), chromedp.KeyEvent("store:mem"))
		clitest.Eventually(t, "the store's whole name", func() bool {
			return evaluated[bool](ctx, t, `[...document.querySelectorAll("datalist option")].some(o => o.value === "store:memory")`)
		})
		do(t, chromedp.KeyEvent("ory threads:2"))
		navigateBy(ctx, t, chromedp.KeyEvent(kb.Enter))
		clitest.Eventually(t, "two runs", func() bool { return evaluated[int](ctx, t, rows) == 2 })
		if command := evaluated[string](ctx, t, `document.querySelector("pre.command").textContent`); !strings.Contains(command, "benchctl runs 'store:memory threads:2' --archive") {
			t.Errorf("the command is %q", command)
		}
	})
	t.Run("a comparison", func(t *testing.T) {
		do(t, chromedp.Navigate(address+"compare"))
		followLink(ctx, t, `[...document.querySelectorAll(".choice a")].find(a => a.textContent === "threads")`)
		clitest.Eventually(t, "a comparison by threads", func() bool {
			return evaluated[bool](ctx, t, `location.search.includes("by=threads") && document.querySelector("[aria-label=against] [aria-current]")?.textContent === "2"`)
		})
	})
	t.Run("moments", func(t *testing.T) {
		do(t, chromedp.Navigate(address))
		const first = `document.querySelector("time").textContent`
		utc := evaluated[string](ctx, t, first) // UTC is the local time zone here
		zone := func(name string) chromedp.Action[chromedp.Void] {
			return chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
				_, err := cdp.Call(ctx, t, emulation.SetTimezoneOverride, emulation.SetTimezoneOverrideParams{TimezoneID: name})
				return err
			})
		}
		do(t, zone("Asia/Tokyo"), chromedp.Navigate(address))
		defer do(t, zone(""))
		if again := evaluated[string](ctx, t, first); again != utc {
			t.Errorf("the server's time is %s in Tokyo, want %s", again, utc)
		}
		do(t, chromedp.Focus(".zone button"), chromedp.KeyEvent(" "))
		const layout = "2006-01-02 15:04"
		at, err := time.Parse(layout, utc)
		if there := evaluated[string](ctx, t, first); err != nil || there != at.Add(9*time.Hour).Format(layout)+" UTC+09:00" {
			t.Errorf("%s UTC is %s in Tokyo, %v", utc, there, err)
		}
		do(t, chromedp.KeyEvent(" "))
	})
	t.Run("without scripts", func(t *testing.T) {
		do(t, scripts(false), chromedp.Navigate(address+"experiments/1"))
		defer do(t, scripts(true))
		if pictures, tables := evaluated[int](ctx, t, `document.querySelectorAll(".deck svg").length`), evaluated[int](ctx, t, `document.querySelectorAll("#answer table").length`); pictures < 2 || tables < 1 {
			t.Errorf("%d pictures and %d tables", pictures, tables)
		}
		do(t, chromedp.Navigate(address+"runs/1"))
		if !evaluated[bool](ctx, t, `document.querySelector("#timeline .chart").offsetHeight > 0 && document.querySelectorAll("#timeline tbody tr").length > 3`) {
			t.Error("a run has no timeline, or no values of it")
		}
	})
	t.Run("a run while it happens", func(t *testing.T) {
		do(t, chromedp.Navigate(address+"live"))
		const said = `document.querySelector(".said")?.textContent ?? ""`
		if text := evaluated[string](ctx, t, said); text != "Experiment 1 has finished." {
			t.Errorf("the page says %q", text)
		}
		s := clitest.Start(t, file, "run", "latency-at-rate", "--store", "etcd", "--nodes", "1", "--threads", "2", "--param", "rate=200", "--warmup", "100ms", "--duration", "4m30s")
		clitest.Eventually(t, "lines, a heat map and a table", func() bool {
			return evaluated[bool](ctx, t, `document.querySelectorAll("#live canvas").length >= 4 && document.querySelectorAll("#live tbody tr").length > 2`)
		})
		keepPicture(ctx, t, "serve-live-running")
		do(t, chromedp.Focus("#live .pictures"), chromedp.KeyEvent(kb.ArrowRight), chromedp.KeyEvent(kb.ArrowRight))
		clitest.Eventually(t, "the cursor at one moment of all charts", func() bool {
			at := evaluated[[]string](ctx, t, `[...document.querySelectorAll("#live .u-legend .u-series:first-child .u-value")].map(e => e.textContent)`)
			return at[0] != "–" && at[0] != "0 s" && len(slices.Compact(at)) == 1
		})
		if text := evaluated[string](ctx, t, said); !strings.Contains(text, "Run 9 is in phase") || !strings.Contains(text, "ops/s after") {
			t.Errorf("the page says %q", text)
		}
		clitest.Eventually(t, "how long the phase still takes", func() bool {
			return evaluated[bool](ctx, t, `/^Phase \S+ has run for .* of 4m30s: .* left/.test(document.querySelector(".ends").innerText.trim())`)
		})
		expectOnPage(t, address, firstSlide, `live">running</a>, 0/`)
		expectOnPage(t, address+"experiments/2", `live">running</a>, 0/`)
		if err := s.Cmd.Process.Signal(os.Interrupt); err != nil || s.Wait() != cmdenv.ExitInterrupted {
			t.Fatal(err, s.Stderr.String())
		}
		clitest.Eventually(t, "the end", func() bool { return evaluated[string](ctx, t, said) == "Experiment 2 was interrupted." })
		followLink(ctx, t, `document.querySelector("#live > .links a")`)
		if heading := evaluated[string](ctx, t, `document.querySelector("h1").textContent`); heading != "Experiment 2" {
			t.Errorf("the link leads to %q", heading)
		}
	})
}
