//go:build !short

package cli

import (
	"slices"
	"testing"

	"github.com/chromedp/chromedp"
)

func TestTheHistoryInABrowser(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	file, sentences := upgradedArchive(t)
	address := served(t, file) + "charts/history"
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
	if listed := evaluated[[]string](ctx, t, `[...document.querySelectorAll(".change")].map(p => p.lastChild.textContent.trim())`); !slices.Equal(listed, sentences) {
		t.Fatalf("the page lists %q, and the command %q", listed, sentences)
	}
	inspect("history")
	followLink(ctx, t, `document.querySelector(".changes > li:nth-child(2) .links a:first-child")`)
	eventually(t, "the chart of the second change", func() bool {
		return evaluated[string](ctx, t, `document.readyState === "complete" && document.querySelector("#chart svg") ? document.querySelector("#chart h2").textContent : ""`) == "ZooKeeper's writes rose by 20 %"
	})
	followLink(ctx, t, `document.querySelector(".changes > li:first-child .links a:last-child")`)
	eventually(t, "the comparison of the first change", func() bool {
		return evaluated[bool](ctx, t, `document.readyState === "complete" && /^\+(59|6[0-9])[. ]/.test(document.querySelector("#difference-1 td[data-of=change]")?.textContent)`)
	})
	inspect("history-comparison")
}
