package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/benchctl/benchctl/cmd/benchctl/internal/ownfile"
	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
)

// concludeSizing prints the answer of a sizing experiment, which is a result even if it is incomplete.
// Once the experiment has ended, it also writes the report and the slides.
func (a *app) concludeSizing(ctx context.Context, from *archive.Archive, r *results.Result, finished bool, f *runFlags) (err error) {
	page := a.onePagerOf(r)
	if f.asJSON {
		err = a.printExperiment(ctx, from, r, true)
	} else {
		err = page.WriteText(a.screen())
	}
	if !finished {
		return err
	}
	if f.report != "" {
		err = errors.Join(err, a.writeOnePager(page, r.Plan, f))
	}
	return errors.Join(err, a.presentSizing(ctx, from, r.Experiment))
}

// sizingDirectory returns the directory next to the archive that holds a sizing experiment's report and slides.
func (a *app) sizingDirectory() string {
	return strings.TrimSuffix(a.archivePath, filepath.Ext(a.archivePath)) + "-sizing"
}

// presentSizing writes the report and the slides of a sizing experiment.
func (a *app) presentSizing(ctx context.Context, from *archive.Archive, id int64) error {
	dir := a.sizingDirectory()
	err := a.keepEarlierReport(ctx, from, dir, id)
	if err != nil {
		return err
	}
	own, err := selection.Parse(fmt.Sprintf("experiment:%d", id))
	if err != nil {
		return err
	}
	q := results.Query{Selection: own, Needs: kinds.NeedsOf(kinds.All...)}
	q.Needs.Lost = true
	r, err := results.Of(ctx, from, q)
	if err != nil {
		return err
	}
	if len(r.Workloads) == 0 {
		fmt.Fprintln(a.stderr, "no report and no slides:", r.Nothing())
		return nil
	}
	err = os.MkdirAll(dir, 0o755)
	if err != nil {
		return fmt.Errorf("create the report directory: %w", err)
	}
	var slides []string
	var errs []error
	for i, chosen := range kinds.OfSizing() {
		stem := filepath.Join(dir, slideName(i, chosen))
		png, err := a.drawSlide(ctx, from, chosen.Kind, r.Workloads[0], stem)
		switch {
		case err == nil:
			slides = append(slides, filepath.Base(png))
		case isInapplicable(err):
			fmt.Fprintf(a.stderr, "no %s slide: %s\n", chosen.Name, hinted(err))
			errs = append(errs, ownfile.Remove(stem+".png"), ownfile.Remove(stem+".svg"))
		default:
			errs = append(errs, err)
		}
	}
	if len(slides) > 0 {
		fmt.Fprintf(a.stderr, "wrote %s%c%s (also as SVG)\n", dir, filepath.Separator, strings.Join(slides, ", "))
	}
	return errors.Join(append(errs, a.writeReport(ctx, from, dir, "", "", q, r))...)
}

func slideName(index int, chosen kinds.Chosen) string {
	return fmt.Sprintf("slide-%d-%s", index+1, chosen.Name)
}

// drawSlide writes a chart with the slide preset, as SVG and as PNG, and returns the path of the PNG.
// `stem` has no extension.
func (a *app) drawSlide(ctx context.Context, from *archive.Archive, kind kinds.Kind, l *comparison.Workload, stem string) (string, error) {
	figure, err := figureOf(ctx, from, kind, l, kinds.Options{})
	if err != nil {
		return "", err
	}
	addProvenance(&figure, "", map[string]string{"preset": "slide"})
	quiet := *a // one line names all slides
	quiet.stderr = newText(io.Discard)
	_, err = quiet.writePictures(a.writeOwn, figure, stem+".svg", chart.SVG, chart.SlidePreset)
	if err != nil {
		return "", err
	}
	return quiet.writePictures(a.writeOwn, figure, stem+".png", chart.PNG, chart.SlidePreset)
}
