//go:build !short

package answers_test

import (
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// freeAddress returns an address on the loopback interface that no other test uses.
func freeAddress(t *testing.T) string {
	t.Helper()
	ports, err := host.This.TakePorts(t.Context(), 1)
	testenv.Must(t, err)
	t.Cleanup(func() { host.This.ReleasePorts(ports...) })
	return fmt.Sprint("127.0.0.1:", ports[0])
}

// awaitText waits until the page shows a text. The page may navigate meanwhile.
func awaitText(ctx context.Context, t *testing.T, text string) {
	t.Helper()
	clitest.Eventually(t, text, func() bool {
		shown, err := chromedp.Run(ctx, chromedp.Evaluate[string](`document.body.innerText`))
		return err == nil && strings.Contains(shown, text)
	})
}

// expectToFit looks at the open page at both widths and in both themes.
func expectToFit(ctx context.Context, t *testing.T, name string) {
	t.Helper()
	for _, width := range []int64{390, 1280} {
		for _, scheme := range []string{"light", "dark"} {
			testenv.Must(t, chromedp.Do(ctx, chromedp.EmulateViewport(width, 800), media("", scheme)))
			clitest.Eventually(t, name+" fits the screen", func() bool { return evaluated[int64](ctx, t, `document.documentElement.scrollWidth`) <= width })
			keepPicture(ctx, t, fmt.Sprint(name, "-", width, "-", scheme))
		}
	}
}

// bandsIn returns the rectangles among some filled paths, without their heights: a page has taller panels than a file.
func bandsIn(areas []string) (bands []string) {
	heights := regexp.MustCompile(`[,V][-0-9.e]+`)
	for _, area := range areas {
		path, colour, _ := strings.Cut(area, "#")
		isGrey := len(colour) == 6 && colour[:2] == colour[2:4] && colour[2:4] == colour[4:] // a square marker has its line's colour
		if isGrey && !strings.ContainsAny(path, "AL") {
			bands = append(bands, heights.ReplaceAllString(area, ""))
		}
	}
	return bands
}

func TestTheTimelineOfARunInABrowser(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	testenv.Must(t, chromedp.Do(ctx, chromedp.Navigate(clitest.Served(t, clitest.ReleaseArchive(t, "2ea75c2"))+"runs/7"))) // its leader was killed
	expectToFit(ctx, t, "timeline")

	testenv.Must(t, chromedp.Do(ctx, media("", "light")))
	download := clitest.FetchPage(t, evaluated[string](ctx, t, `document.querySelector("#timeline .links a").href`))
	clitest.ExpectMentions(t, download, "No write succeeded in the dark band")
	var want []string
	for _, area := range regexp.MustCompile(`<path d="([^"]+)" style="fill:(#\w+)`).FindAllStringSubmatch(download, -1) {
		want = append(want, area[1]+area[2])
	}
	shown := evaluated[[]string](ctx, t, `[...document.querySelectorAll("#timeline path[fill^='#']")]
		.filter(e => e.closest("svg").checkVisibility()).map(e => e.getAttribute("d") + e.getAttribute("fill"))`)
	want, shown = bandsIn(want), bandsIn(shown)
	if evaluated[int64](ctx, t, `document.querySelectorAll("#timeline circle[data-value]").length`) == 0 {
		t.Error("the timeline has no tooltips")
	}
	if diff := cmp.Diff(want, shown); diff != "" || len(shown) < 2 {
		t.Errorf("the screen shades %d areas, which must be those of the download:\n%s", len(shown), diff)
	}
	injected := evaluated[string](ctx, t, `document.querySelector("#faults tbody tr").cells[3].textContent`)
	event := evaluated[string](ctx, t, `[...document.querySelectorAll("#events tbody tr")].find(r => r.cells[1].textContent === "fault").cells[0].textContent`)
	if event != injected || !strings.Contains(download, "killed at "+injected) {
		t.Errorf("the fault is at %s in its table and at %s among the events; the timeline must say the same", injected, event)
	}
	clitest.ExpectMentions(t, download, "dark band, from ")
	measured := evaluated[float64](ctx, t, `parseFloat([...document.querySelectorAll("#timeline tbody tr")].find(r => r.cells[0].textContent === "load").cells[2].textContent)`)
	first := evaluated[float64](ctx, t, `parseFloat(document.querySelector("#heatmap tbody td").textContent)`)
	if math.Abs(first-measured) > 0.1 { // the timeline's rows begin at whole tenths
		t.Errorf("the measured phase begins at %g s in the timeline, and at %g s in the heat map", measured, first)
	}
}

func TestServeWaitsForTheFirstRunInABrowser(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	file, address := filepath.Join(t.TempDir(), "a.db"), freeAddress(t)
	server := clitest.Start(t, file, "serve", "--listen", address)
	clitest.Eventually(t, "the server", func() bool { return clitest.Accepts(address) })
	testenv.Must(t, chromedp.Do(ctx, chromedp.Navigate("http://"+address)))
	awaitText(ctx, t, "Waiting for the first run")
	if s := clitest.Start(t, file, "run", "--store", "memory", "--threads", "1", "--duration", "5ms", "--warmup", "5ms"); s.Wait() != 0 {
		t.Fatal(s.Stderr.String())
	}
	awaitText(ctx, t, "Experiment 1 has finished.")
	testenv.Must(t, server.Cmd.Process.Signal(os.Interrupt))
	server.Wait()
}

// The page of `run --serve` keeps the result after the process has exited, even if it is hidden.
func TestRunServeSendsItsResultInABrowser(t *testing.T) {
	t.Parallel()
	ctx := browser(t, chromedp.Flag("disable-back-forward-cache", true)) // Back must not depend on the page staying in memory
	for name, c := range map[string]struct {
		end         func(*clitest.Process) error
		code        int
		said, shown string
	}{
		"finished":    {func(*clitest.Process) error { return nil }, cmdenv.ExitDone, "has finished", "p99"},
		"interrupted": {func(s *clitest.Process) error { return s.Cmd.Process.Signal(os.Interrupt) }, cmdenv.ExitInterrupted, "was interrupted", "--resume 1"},
		"failed": {func(s *clitest.Process) error {
			return syscall.Kill(s.PIDOf("benchctl-plugin-memory"), syscall.SIGKILL)
		}, cmdenv.ExitPlugin, "has failed", "run 1: "},
	} {
		t.Run(name, func(t *testing.T) {
			file, address := filepath.Join(t.TempDir(), "a.db"), freeAddress(t)
			duration := "4m"
			if c.code == cmdenv.ExitDone {
				duration = "20s"
			}
			s := clitest.Start(t, file, "run", "latency-at-rate", "--store", "memory", "--threads", "1", "--param", "rate=200", "--warmup", "10ms", "--duration", duration, "--serve="+address)
			clitest.Eventually(t, "the server", func() bool { return clitest.Accepts(address) })
			testenv.Must(t, chromedp.Do(ctx, chromedp.Navigate("http://"+address+"/live")))
			clitest.Eventually(t, "the stream", func() bool { return evaluated[bool](ctx, t, `!!document.querySelector("#live canvas")`) })
			evaluated[bool](ctx, t, `Object.defineProperty(document, "hidden", {value: true}); document.dispatchEvent(new Event("visibilitychange"))`)
			testenv.Must(t, c.end(s))
			again := "benchctl serve --listen " + address + " --archive " + file
			if code := s.Wait(); code != c.code || !strings.Contains(s.Stderr.String(), again) {
				t.Fatalf("exit code %d\n%s", code, &s.Stderr)
			}
			awaitText(ctx, t, again)
			expectToFit(ctx, t, "live-"+name)
			clitest.ExpectMentions(t, evaluated[string](ctx, t, `document.querySelector(".said").innerText`), "Experiment 1 "+c.said)
			clitest.ExpectMentions(t, evaluated[string](ctx, t, `document.querySelector(".ending").innerText`), c.shown)
			if evaluated[bool](ctx, t, `!!document.querySelector("#live :is(canvas, .recent td.right)")`) {
				t.Error("the page keeps a snapshot that lacks the end of the run")
			}
			expectAccessible(ctx, t)
			expectNoLinks(ctx, t)
			testenv.Must(t, chromedp.Do(ctx, chromedp.Navigate("about:blank")))
			evaluated[bool](ctx, t, `setTimeout(() => history.back()); true`)
			awaitText(ctx, t, again)
			expectNoLinks(ctx, t)
		})
	}
}

// expectNoLinks checks that the page offers nothing that needs its server.
func expectNoLinks(ctx context.Context, t *testing.T) {
	t.Helper()
	offered := evaluated[[]string](ctx, t, `[...document.querySelectorAll("a:not(.skip), form, summary")].filter(e => e.checkVisibility()).map(e => e.outerHTML)`)
	if len(offered) > 0 {
		t.Errorf("the page offers %q", offered)
	}
}

func TestLiveKeepsFailuresAndShowsItsAgeInABrowser(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	file, address := filepath.Join(t.TempDir(), "a.db"), freeAddress(t)
	s := clitest.Start(t, file, "run", "latency-at-rate", "--store", "etcd", "--nodes", "1", "--threads", "4", "--param", "rate=40", "--param", "keys=10",
		"--warmup", "10ms", "--duration", "4m", "--timeout", "300ms", "--serve="+address)
	clitest.Eventually(t, "the server", func() bool { return clitest.Accepts(address) })
	testenv.Must(t, chromedp.Do(ctx, chromedp.Navigate("http://"+address+"/live")))
	const failures = `[...document.querySelectorAll(".recent tbody tr")].map(row => row.cells[2].textContent !== "0")`
	// The table holds only the last seconds, so a slow browser would miss a fault at a fixed time.
	clitest.Eventually(t, "the first second", func() bool { return len(evaluated[[]bool](ctx, t, failures)) > 0 })
	node := s.PIDOf(clitest.EtcdSubject.Node)
	testenv.Suspend(t, node)
	clitest.Eventually(t, "a second with failures", func() bool { return slices.Contains(evaluated[[]bool](ctx, t, failures), true) })
	testenv.Must(t, syscall.Kill(node, syscall.SIGCONT))
	clitest.Eventually(t, "a second without failures, after some", func() bool {
		failed := evaluated[[]bool](ctx, t, failures)
		return len(failed) > 0 && !failed[0]
	})
	if said := evaluated[string](ctx, t, `document.querySelector(".said").textContent`); !regexp.MustCompile(`\d failed`).MatchString(said) {
		t.Errorf("the page says %q", said)
	}
	expectToFit(ctx, t, "live-failures")
	const age = `Number(document.querySelector(".age:not([hidden]) span").textContent)`
	testenv.Must(t, s.Cmd.Process.Signal(syscall.SIGSTOP))
	before := evaluated[int](ctx, t, age)
	clitest.Eventually(t, "older data", func() bool { return evaluated[int](ctx, t, age) > before+2 })
	testenv.Must(t, s.Cmd.Process.Signal(syscall.SIGCONT))
	testenv.Must(t, s.Cmd.Process.Signal(os.Interrupt))
	s.Wait()
}
