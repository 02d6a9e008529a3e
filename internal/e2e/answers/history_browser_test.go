//go:build !short

package answers_test

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/benchctl/benchctl/internal/testing/clitest"
)

func TestTheHistoryInABrowser(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	file, sentences := upgradedArchive(t)
	address := clitest.Served(t, file) + "charts/history"
	inspect := func(name string) {
		t.Helper()
		for _, screen := range []struct {
			name, scheme  string
			width, height int64
		}{{"phone", "dark", 360, 740}, {"wide", "light", 1280, 800}} {
			if err := chromedp.Do(ctx, chromedp.EmulateViewport(screen.width, screen.height), media("", screen.scheme)); err != nil {
				t.Fatal(err)
			}
			keepPicture(ctx, t, name+"-"+screen.name)
			if wide := evaluated[int64](ctx, t, `document.documentElement.scrollWidth`); wide > screen.width {
				t.Errorf("on a %s screen, %s is %d wide", screen.name, name, wide)
			}
		}
		expectAccessible(ctx, t)
	}
	if err := chromedp.Do(ctx, chromedp.Navigate(address)); err != nil {
		t.Fatal(err)
	}
	if first := evaluated[string](ctx, t, `document.querySelector("#answer p").textContent`); !strings.HasPrefix(first, sentences[0]) {
		t.Fatalf("the page begins with %q, and the command lists %q", first, sentences)
	}
	if top := evaluated[float64](ctx, t, `document.querySelector("#chart").getBoundingClientRect().top / innerHeight`); top > 1 {
		t.Errorf("the chart is %.1f screens down", top)
	}
	inspect("history")
	followLink(ctx, t, `document.querySelector("[aria-label^=Chart].choice a:nth-of-type(2)")`)
	clitest.Eventually(t, "the chart of the second change", func() bool {
		return evaluated[string](ctx, t, `document.readyState === "complete" && document.querySelector("#chart svg") ? document.querySelector("#chart .chart").ariaLabel : ""`) == "Chart: ZooKeeper's writes rose by 20 %"
	})
	if headline := textOf(ctx, t, "#answer p"); !strings.HasPrefix(headline, "ZooKeeper's writes rose by 20 %") {
		t.Errorf("the chart of the second change has the headline %q", headline)
	}
	clitest.ExpectMentions(t, textOf(ctx, t, "#chart ~ .answer th"), "change 2")
	inspect("history-change")
	followLink(ctx, t, `document.querySelector("[aria-label^=Compare].choice a")`)
	clitest.Eventually(t, "the comparison of the first change", func() bool {
		return evaluated[bool](ctx, t, `document.readyState === "complete" && [...document.querySelectorAll("#answer td[data-of=change]")].some(td => /^\+(59|6[0-9])[. ]/.test(td.textContent))`)
	})
	inspect("history-comparison")
}
