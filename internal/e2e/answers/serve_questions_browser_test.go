//go:build !short

package answers_test

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// textOf returns the visible text of the first element that a selector matches, or "".
func textOf(ctx context.Context, t *testing.T, selector string) string {
	t.Helper()
	return evaluated[string](ctx, t, `document.querySelector("`+selector+`")?.innerText ?? ""`)
}

func TestQuestionsToANotebookInABrowser(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	address := clitest.Served(t, clitest.UnpackArchive(t, "archives/notebook.db.gz"))
	visit := func(t *testing.T, path string) {
		testenv.Must(t, chromedp.Do(ctx, chromedp.EmulateViewport(1280, 800), chromedp.Navigate(address+path)))
	}
	t.Run("a query of several lines", func(t *testing.T) {
		visit(t, "sql")
		const query = "select 6 * 7 -- a comment\nfrom runs\nlimit 1"
		submitWith(ctx, t, "query", query)
		typed := evaluated[string](ctx, t, `document.querySelector("#query").value`)
		if answer := textOf(ctx, t, "main > .scroll td"); typed != query || answer != "42" {
			t.Errorf("the box has %q, and the answer is %q", typed, answer)
		}
		evaluated[bool](ctx, t, `document.querySelector("#tables").open = true`)
		clitest.ExpectMentions(t, textOf(ctx, t, "#tables"), "results", "throughput_per_thread", "samples", "latency_ns")
		expectToFit(ctx, t, "sql-tables")
	})
	t.Run("experiments of different workloads", func(t *testing.T) {
		visit(t, "experiments")
		evaluated[bool](ctx, t, `document.querySelectorAll("[value='6'], [value='7']").forEach(e => e.click()); true`)
		followLink(ctx, t, `document.querySelector("[name=compare]")`)
		expectErrorBeside(ctx, t, "baseline", "no workload has complete runs of both")
		if answer := textOf(ctx, t, "#answer"); answer != "" {
			t.Errorf("the page answers another question: %s", answer)
		}
	})
	t.Run("a narrowed chart", func(t *testing.T) {
		visit(t, "charts/threads?experiment=1")
		followLink(ctx, t, `document.querySelector('[name="threads"] .only')`)
		if tab := textOf(ctx, t, ".tabs [aria-current]"); tab == "Threads" || textOf(ctx, t, ".chart") == "" {
			t.Errorf("the tab %s shows %q", tab, textOf(ctx, t, ".nothing"))
		}
		clitest.ExpectMentions(t, textOf(ctx, t, "[role=status]"), "Threads")
		expectToFit(ctx, t, "narrowed")
	})
	t.Run("the words of a list", func(t *testing.T) {
		for selected, want := range map[string]string{"ZooKeeper 1..3": "2", "store:NATS": "7 6", "config=before": "4", "state:invalid 1..11": "11"} {
			visit(t, "experiments")
			submitWith(ctx, t, "select", selected)
			listed := evaluated[string](ctx, t, `[...document.querySelectorAll(".experiments [type=checkbox]")].map(e => e.value).join(" ")`)
			if listed != want {
				t.Errorf("%s lists the experiments %q, want %s: %s", selected, listed, want, textOf(ctx, t, "#error"))
			}
		}
		for _, path := range []string{"runs?experiment=", "charts?experiment=", "compare", "charts/history"} {
			visit(t, path)
			submitWith(ctx, t, "select", "config=before,after")
			clitest.ExpectMentions(t, textOf(ctx, t, "main > :not(.answer) pre.command"), "label.config:before,after")
		}
	})
	t.Run("the workload of a run", func(t *testing.T) {
		visit(t, "runs/1")
		followLink(ctx, t, `document.querySelector("main a[href*=workloads]")`)
		clitest.ExpectMentions(t, textOf(ctx, t, "h1"), "put-then-get@")
	})
	t.Run("the name of a deck", func(t *testing.T) {
		visit(t, "experiments/3")
		response, err := http.Get(evaluated[string](ctx, t, `document.querySelector(".buttons .primary").href`))
		testenv.Must(t, err)
		testenv.Must(t, response.Body.Close())
		clitest.ExpectMentions(t, response.Header.Get("Content-Disposition"), `"experiment-3-slides.pdf"`)
	})
}

func TestAFailureShowsItsCauseInABrowser(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	dir := t.TempDir()
	const cause = "the <disk> is missing"
	server := filepath.Join(dir, "etcd")
	script := "#!/bin/sh\n[ \"$1\" = --version ] && exec echo 'etcd Version: 3.6.0'\necho starting\necho '" + cause + "'\nexit 3\n"
	testenv.Must(t, os.WriteFile(server, []byte(script), 0o700))
	file := filepath.Join(dir, "a.db")
	s := clitest.Start(t, file, "run", "--store", "etcd", "--nodes", "1", "--threads", "1", "--option", "etcd.binary="+server)
	if s.Wait() == 0 || !strings.Contains(s.Stderr.String(), cause) {
		t.Fatal(s.Stderr.String())
	}
	clitest.ExpectMentions(t, string(clitest.ArchiveOutput(t, file, "experiments")), "missing")
	address := clitest.Served(t, file)
	for _, path := range []string{"experiments", "experiments/1", "live"} {
		testenv.Must(t, chromedp.Do(ctx, chromedp.Navigate(address+path)))
		clitest.ExpectMentions(t, textOf(ctx, t, ".alert.invalid"), cause)
		expectToFit(ctx, t, "failure-"+filepath.Base(path))
		followLink(ctx, t, `document.querySelector(".alert.invalid a")`)
		clitest.ExpectMentions(t, textOf(ctx, t, "#logs"), cause)
	}
}
