//go:build !short

package answers_test

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	cdpbrowser "github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/chromedp"

	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestAChartByClicking(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	for kind, archive := range map[string]string{"threads": "archives/both-suites-5.db.gz", "over-time": "archives/invented-weeks.db.gz"} {
		dir := t.TempDir()
		allowDownloads := chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
			params := cdpbrowser.SetDownloadBehaviorParams{Behavior: "allow", DownloadPath: dir}
			_, err := cdp.Call(ctx, t, cdpbrowser.SetDownloadBehavior, params)
			return err
		})
		address := clitest.Served(t, clitest.UnpackArchive(t, archive))
		testenv.Must(t, chromedp.Do(ctx, allowDownloads, chromedp.EmulateViewport(1280, 770), chromedp.Navigate(address)))

		// These are six clicks, of which the drop-down list takes two.
		followLink(ctx, t, `document.querySelector('.places [href$="charts"]')`)
		followLink(ctx, t, `document.querySelector('.tabs > [href*="/`+kind+`"]')`)
		followLink(ctx, t, `document.querySelector('#store-1')`)
		navigateBy(ctx, t, chromedp.Evaluate[chromedp.Void](`document.querySelector('#metric [value="p99"]').selected = true;
				document.querySelector("#metric").dispatchEvent(new Event("change", {bubbles: true}))`))
		keepPicture(ctx, t, "clicked-"+kind)
		evaluated[bool](ctx, t, `document.querySelector(".formats .primary").click(); true`)

		file := filepath.Join(dir, kind+".png")
		clitest.Eventually(t, "the download", func() bool {
			_, err := present.ReadChart(file)
			return err == nil
		})
		drawn, err := present.ReadChart(file)
		testenv.Must(t, err)
		store := evaluated[string](ctx, t, `document.querySelector("#store-0").value`)
		ofOneExperiment := strings.HasPrefix(drawn.Selection, "experiment:")
		if !strings.HasSuffix(drawn.Selection, " store:"+store) || drawn.Options["metric"] != "p99" || ofOneExperiment != (kind == "threads") {
			t.Errorf("%s shows %q with %v", kind, drawn.Selection, drawn.Options)
		}
		followLink(ctx, t, `document.querySelector('[name="threads"] .only')`)
		followLink(ctx, t, `document.querySelector('#store-0')`)
		if state := evaluated[string](ctx, t, `location.search`); !strings.HasSuffix(state, "&metric=p99&threads=1&filter=store") {
			t.Errorf("the URL has the state %s", state)
		}
	}
}

func TestFiltersFitTheScreen(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	address := clitest.Served(t, clitest.UnpackArchive(t, "archives/both-suites-5.db.gz"))
	for i, page := range []string{"charts/threads?experiment=1&option.connections=0", "charts?filter=store", "runs?experiment=1&nodes=1"} {
		for width, scheme := range map[int64]string{1280: "light", 360: "dark"} {
			testenv.Must(t, chromedp.Do(ctx, chromedp.EmulateViewport(width, 770), media("", scheme), chromedp.Navigate(address+page)))
			keepPicture(ctx, t, fmt.Sprint("filters-", i, "-", width))
			evaluated[bool](ctx, t, `document.querySelectorAll("main details:not(.menu)").forEach(e => e.open = true); true`)
			expectAccessible(ctx, t)
			const overflows = `document.querySelector(".tabs summary")?.click();
				document.documentElement.scrollWidth > innerWidth || document.querySelector(".tabs ul")?.getBoundingClientRect().left < 0`
			if evaluated[bool](ctx, t, overflows) {
				t.Errorf("%s does not fit %d pixels", page, width)
			}
		}
	}
}
