//go:build !short

package answers_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	cdpbrowser "github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/chromedp"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// unreadable is JavaScript that lists the texts of the visible charts that are small, cut off or on top of
// another, and the values that only a wide screen shows.
const unreadable = `(() => {
	const faults = [];
	const pictures = [...document.querySelectorAll(":is(.light, .dark) > svg")].filter(svg => svg.checkVisibility());
	for (const svg of pictures) {
		const frame = svg.getBoundingClientRect(), scale = frame.width / svg.viewBox.baseVal.width, earlier = [];
		for (const text of svg.querySelectorAll("text")) {
			const size = text.getAttribute("font-size") * scale, box = text.getBoundingClientRect();
			const overlaps = b => Math.min(b.right, box.right) - Math.max(b.left, box.left) > 2 && Math.abs(b.bottom - box.bottom) < 0.7 * size;
			if (size < 11) faults.push(size.toFixed(1) + " pixels high: " + text.textContent);
			if (box.left < frame.left - 1 || box.right > Math.min(frame.right, innerWidth) + 1 || box.bottom > frame.bottom + 1) faults.push("cut off: " + text.textContent);
			if (earlier.some(overlaps)) faults.push("on top of another: " + text.textContent);
			earlier.push(box);
		}
		const values = of => of?.querySelectorAll("circle[data-value]").length;
		if (values(svg) !== values(svg.previousElementSibling)) faults.push("other values than on a wide screen: " + svg.ariaLabel);
	}
	return pictures.length ? faults : ["no chart is visible"];
})()`

func TestSlidesOnAPhone(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	for _, name := range []string{"both-suites-5", "invented-weeks"} {
		file := clitest.UnpackArchive(t, "archives/"+name+".db.gz")
		dir := t.TempDir()
		clitest.ArchiveOutput(t, file, "report", "-o", dir)
		address := clitest.Served(t, file)
		for i, page := range []string{"file://" + filepath.Join(dir, "index.html"), address + "?slides=yes", address + "charts"} {
			for _, scheme := range []string{"light", "dark"} {
				testenv.Must(t, chromedp.Do(ctx, chromedp.EmulateViewport(390, 800), media("", scheme), chromedp.Navigate(page)))
				keepPicture(ctx, t, fmt.Sprint("phone-", name, "-", i, "-", scheme))
				faults := evaluated[[]string](ctx, t, unreadable)
				if len(faults) > 0 {
					t.Errorf("%s, %s: %d faults, such as %q", page, scheme, len(faults), faults[:min(len(faults), 5)])
				}
			}
			testenv.Must(t, chromedp.Do(ctx, chromedp.EmulateViewport(1280, 800)))
			if evaluated[bool](ctx, t, `[...document.querySelectorAll(".narrow")].some(svg => svg.checkVisibility())`) {
				t.Errorf("%s shows a phone's picture on a wide screen", page)
			}
		}
	}
}

func TestAReportLosesNothingOnAPhone(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	dir := t.TempDir()
	deckOf(t, dir, clitest.UnpackArchive(t, "archives/invented-weeks.db.gz"))
	testenv.Must(t, chromedp.Do(ctx, chromedp.EmulateViewport(390, 800), chromedp.Navigate("file://"+filepath.Join(dir, "index.html"))))

	slides := evaluated[[]string](ctx, t, `[...document.querySelectorAll(".files code")]
		.sort((a, b) => a.getBoundingClientRect().top - b.getBoundingClientRect().top).map(e => e.textContent)`)
	if want := namesInOrder(t, dir); strings.Join(slides, " ") != want {
		t.Errorf("the page has the slides %q, but the deck has %q", slides, want)
	}

	evaluated[bool](ctx, t, `document.querySelectorAll("details").forEach(d => d.open = true), true`)
	keepPicture(ctx, t, "phone-whole-report")
	for _, chart := range []string{`.part:has(a[href="slides/over-time.svg"])`, "#over-time"} {
		texts := evaluated[[]string](ctx, t, `[...document.querySelectorAll('`+chart+` .light .narrow text')].map(e => e.textContent)`)
		// A letter stands above its line, and later before the date of its change.
		first := slices.Index(texts, "A")
		key := first + 1 + slices.Index(texts[first+1:], "A")
		if first < 0 || key == first || !regexp.MustCompile(`^\d+ \w+ \d{4}`).MatchString(texts[key+1]) {
			t.Errorf("%s lacks the key of its lettered lines: %q", chart, texts)
		}
	}

	labelled := evaluated[[]bool](ctx, t, `[...document.querySelectorAll(".folds td")].filter(e => !e.textContent.trim()).map(e => e.checkVisibility())`)
	if len(labelled) == 0 || slices.Contains(labelled, true) {
		t.Errorf("want empty cells, none of which shows its column's name, but got %v", labelled)
	}
	if width := evaluated[int](ctx, t, `document.documentElement.scrollWidth`); width > 390 {
		t.Errorf("the page is %d pixels wide", width)
	}
}

func TestCSVDownloadsByClicking(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	dir := t.TempDir()
	address := clitest.Served(t, bothSuites(t))
	allowDownloads := chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, cdpbrowser.SetDownloadBehavior, cdpbrowser.SetDownloadBehaviorParams{Behavior: "allow", DownloadPath: dir})
		return err
	})
	const link = `document.querySelector('main a[href*=".csv"]')`
	download := func(page, name string) []map[string]string {
		testenv.Must(t, chromedp.Do(ctx, allowDownloads, chromedp.Navigate(address+page)))
		evaluated[bool](ctx, t, link+`.click(); true`)
		var content []byte
		clitest.Eventually(t, name, func() bool {
			content, _ = os.ReadFile(filepath.Join(dir, name)) // the file gets its name when it is complete
			return len(content) > 0
		})
		return csvLines(t, string(content))
	}
	box := download("charts/boxplot?experiment=1", "boxplot.csv")[0]
	if box["value"] == "" || box["unit"] != "1/s" || box["whiskers"] != "range" {
		t.Errorf("the first box is %v", box)
	}
	const counting = "sql?query=with recursive n(i) as (select 1 union all select i %2B 1 from n where i < 50000) select "
	rows := download(counting+"i from n", "rows.csv")
	if len(rows) != 50_000 {
		t.Errorf("the file has %d rows", len(rows))
	}
	testenv.Must(t, chromedp.Do(ctx, chromedp.Navigate(address+counting+"iif(i < 50000, i, json('{')) from n")))
	followLink(ctx, t, link)
	if shown := evaluated[string](ctx, t, `document.body.innerText`); !strings.Contains(shown, "malformed JSON") {
		t.Errorf("a query that fails in its last row shows %q", shown)
	}
}
