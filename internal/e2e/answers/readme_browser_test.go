//go:build !short

package answers_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// The pixels of a screenshot depend on the browser and its fonts, so the test compares the page's text.
func TestTheScreenshotIsFresh(t *testing.T) {
	t.Parallel()
	const textFile = "testdata/screenshot.golden"
	ctx := browser(t)
	file := filepath.Join(t.TempDir(), cmdenv.DefaultArchive)
	testenv.Must(t, os.Rename(clitest.UnpackArchive(t, clitest.ManualArchive), file))
	address := clitest.Served(t, file) + "charts/threads?experiment=1&option.connections=0"
	testenv.Must(t, chromedp.Do(ctx, chromedp.EmulateViewport(1280, 770), media("", "light"), chromedp.Navigate(address)))

	// A command for the default archive does not name it.
	text := evaluated[string](ctx, t, `
		document.querySelectorAll(".command").forEach(e => e.textContent = e.textContent.replace(/ --archive \S+/, ""));
		document.querySelector("main").innerText + "\n"`)
	if os.Getenv("UPDATE") != "" {
		picture, err := chromedp.Run(ctx, chromedp.CaptureScreenshot())
		testenv.Must(t, err)
		testenv.Must(t, os.WriteFile(filepath.Join(testenv.Path(clitest.ImagesDir), clitest.Screenshot), picture, 0o644))
		testenv.Must(t, os.WriteFile(textFile, []byte(text), 0o644))
	}
	committed, err := os.ReadFile(textFile)
	testenv.Must(t, err)
	if diff := cmp.Diff(string(committed), text); diff != "" {
		t.Errorf("docs/images/%s is stale: run `%s`, and look at the image\n%s", clitest.Screenshot, clitest.UpdateImages, diff)
	}
}
