//go:build !short

package answers_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// submitWith types a value into a field, and submits its form. It then submits the form that came back, which must
// lead to the same page.
func submitWith(ctx context.Context, t *testing.T, name, value string) {
	t.Helper()
	field := fmt.Sprintf(`document.querySelector("[name=%s]:not([type=hidden])")`, name)
	const page = `(() => {
		const shown = document.querySelector("main").cloneNode(true);
		shown.querySelectorAll("form ~ .lead, [role=status]").forEach(e => e.remove()); // a query's duration, and a replaced chart
		return JSON.stringify([...document.forms].map(form => [...new FormData(form)])) + shown.textContent.replace(/\s*\n\s*/g, "\n");
	})()`
	navigateBy(ctx, t, chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`%s.value = %q; %[1]s.form.requestSubmit()`, field, value)))
	first := evaluated[string](ctx, t, page)
	navigateBy(ctx, t, chromedp.Evaluate[chromedp.Void](field+`.form.requestSubmit()`))
	if diff := cmp.Diff(first, evaluated[string](ctx, t, page)); diff != "" {
		t.Errorf("with %s=%q, the second submission gives another page:\n%s", name, value, diff)
	}
}

// expectFields checks the values that the page's forms would submit.
func expectFields(ctx context.Context, t *testing.T, want map[string]string) {
	t.Helper()
	for name, value := range want {
		script := `[...document.querySelectorAll(":is(input, select)[name=` + name + `]:not([type=hidden])")].filter(e => e.type != "checkbox" || e.checked).map(e => e.value).join()`
		if got := evaluated[string](ctx, t, script); got != value {
			t.Errorf("the field %s has %q, want %q", name, got, value)
		}
	}
}

// expectErrorBeside checks that the only error of a page is on the screen, next to a control that has the focus.
func expectErrorBeside(ctx context.Context, t *testing.T, name, words string) {
	t.Helper()
	const near = `(() => {
		const control = document.activeElement, error = document.getElementById(control.getAttribute("aria-describedby"));
		const box = error?.getBoundingClientRect();
		return box && box.top < innerHeight && box.top - control.getBoundingClientRect().bottom < 30 ? control.name + ": " + error.textContent : "";
	})()`
	clitest.Eventually(t, "an error beside "+name, func() bool { return evaluated[string](ctx, t, near) != "" })
	if got := evaluated[string](ctx, t, near); !strings.HasPrefix(got, name+": ") || !strings.Contains(got, words) {
		t.Errorf("the error is %q, want %q beside %s", got, words, name)
	}
	if evaluated[bool](ctx, t, `document.documentElement.scrollWidth > innerWidth`) {
		t.Errorf("the error beside %s widens the page", name)
	}
}

func TestFormsKeepWhatTheUserChose(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	address := clitest.Served(t, clitest.UnpackArchive(t, "archives/invented-weeks.db.gz"))
	visit := func(t *testing.T, path string) {
		testenv.Must(t, chromedp.Do(ctx, chromedp.EmulateViewport(390, 800), chromedp.Navigate(address+path)))
	}
	t.Run("another experiment", func(t *testing.T) {
		visit(t, "charts/threads?experiment=5&store=alpha&nodes=3&metric=p99")
		submitWith(ctx, t, "experiment", "6")
		expectFields(ctx, t, map[string]string{"experiment": "6", "store": "alpha", "nodes": "3", "metric": "p99"})
		command := evaluated[string](ctx, t, `document.querySelector("pre.command").textContent`)
		clitest.ExpectMentions(t, command, "plot threads experiment:6", "store:alpha", "nodes:3", "--metric p99")
		visit(t, "runs?experiment=5&store=alpha&nodes=7")
		submitWith(ctx, t, "experiment", "6")
		expectFields(ctx, t, map[string]string{"store": "alpha", "nodes": "1,3"}) // it has none of the ticked sizes
	})
	t.Run("the baseline", func(t *testing.T) {
		visit(t, "difference?baseline=5&select=7")
		submitWith(ctx, t, "margin", "2%")
		expectFields(ctx, t, map[string]string{"baseline": "5", "select": "7", "margin": "2%"})
		visit(t, "compare?select=7&by=store&vs=beta")
		submitWith(ctx, t, "metric", "p99")
		expectFields(ctx, t, map[string]string{"by": "store", "vs": "beta", "metric": "p99"})
		clitest.ExpectMentions(t, evaluated[string](ctx, t, `[...document.querySelectorAll("pre.command")].at(-1).textContent`), "--by store --vs beta --metric p99")
	})
	for _, c := range []struct{ path, field, value, words, kept, keptValue string }{
		{"compare?baseline=5&select=7", "margin", "wide", "invalid margin", "baseline", "5"},
		{"compare?baseline=5&select=7", "baseline", "sotre:x", "did you mean store", "select", "7"},
		{"compare?select=7&by=store", "vs", "gamma", "gamma", "by", "store"},
		{"charts/history?margin=2%25", "select", "(((", "", "margin", "2%"},
		{"charts/threads?experiment=5&store=alpha", "select", "sotre:x", "did you mean store", "store", "alpha"},
		{"runs?store=alpha", "select", "nodes:7", "No run", "store", "alpha"},
		{"experiments?note=x", "select", "sotre:x", "did you mean store", "note", "x"},
	} {
		t.Run(c.path+" "+c.field, func(t *testing.T) {
			visit(t, c.path)
			submitWith(ctx, t, c.field, c.value)
			expectErrorBeside(ctx, t, c.field, c.words)
			expectFields(ctx, t, map[string]string{c.field: c.value, c.kept: c.keptValue})
		})
	}
	t.Run("too few ticks", func(t *testing.T) {
		for path, ticked := range map[string]string{"experiments": "", "experiments?select=alpha": "12", "": "12"} {
			visit(t, path)
			evaluated[bool](ctx, t, `document.querySelector("[name=experiment][value='`+ticked+`']")?.click(); true`)
			for range 2 {
				followLink(ctx, t, `document.querySelector("[name=compare]")`)
				expectErrorBeside(ctx, t, "compare", "at least two")
				expectFields(ctx, t, map[string]string{"experiment": ticked})
			}
		}
		expectAccessible(ctx, t)
	})
}

func TestSearchingExperiments(t *testing.T) {
	t.Parallel()
	ctx := browser(t)
	file := clitest.UnpackArchive(t, "archives/invented-weeks.db.gz")
	clitest.ArchiveOutput(t, file, "archive", "note", "3", "After the Kernel upgrade")
	clitest.ArchiveOutput(t, file, "archive", "note", "9", "upgrade of the disk, same kernel")
	clitest.ArchiveOutput(t, file, "archive", "note", "10", "another kernel")
	testenv.Must(t, chromedp.Do(ctx, chromedp.Navigate(clitest.Served(t, file)+"experiments")))
	for _, step := range []struct{ field, value, want string }{
		{"note", "kernel", "10 9 3"},
		{"note", "UPGRADE kernel", "9 3"},
		{"select", "experiment:5..12 alpha", "9"},
		{"note", "", "12 11 10 9 8 7 6 5"},
		{"select", "last:2", "12 11"},
	} {
		submitWith(ctx, t, step.field, step.value)
		listed := evaluated[[]string](ctx, t, `[...document.querySelectorAll(".experiments [type=checkbox]")].map(e => e.value)`)
		if !slices.Equal(listed, strings.Fields(step.want)) {
			t.Errorf("with %s=%s, the page lists %q, want %s", step.field, step.value, listed, step.want)
		}
	}
	expectAccessible(ctx, t)
	submitWith(ctx, t, "note", "kernel")
	expectErrorBeside(ctx, t, "note", "No selected experiment")
}
