package present

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/outputfile"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/deck"
)

// KeepEarlierReport prepares dir for the report of an experiment. It moves the report and the slides
// of another experiment to a subdirectory, where they cannot pass for results of this one.
func KeepEarlierReport(ctx context.Context, a *cmdenv.App, from *archive.Archive, dir string, experiment int64) error {
	files := ownReportFiles(dir)
	if len(files) == 0 {
		return nil
	}
	earlier, err := ExperimentOfCharts(ctx, from, dir, files)
	if err != nil || earlier == experiment {
		return err
	}
	name := "earlier"
	if earlier != 0 {
		name = fmt.Sprintf("experiment-%d", earlier)
	}
	kept, err := makeNewDirectory(filepath.Join(dir, name))
	if err == nil {
		err = moveFiles(files, dir, kept)
	}
	if err != nil {
		return fmt.Errorf("keep the earlier report: %w", err)
	}
	fmt.Fprintln(a.Stderr, "moved the earlier report to", kept)
	return nil
}

// ownReportFiles returns benchctl's own pages, charts and slides in dir, relative to dir.
func ownReportFiles(dir string) (files []string) {
	for _, sub := range []string{"", slideDirectory, deck.ChartDirectory} {
		entries, _ := os.ReadDir(filepath.Join(dir, sub)) // the directory need not exist
		for _, entry := range entries {
			file := filepath.Join(sub, entry.Name())
			_, err := chart.ParseFormat(file)
			ofReport := err == nil || strings.HasPrefix(file, "index.") || strings.HasPrefix(file, "report.")
			if sub == deck.ChartDirectory { // `plot all` writes there too
				drawn, _ := ReadChart(filepath.Join(dir, file))
				ofReport = drawn.InDeck.Drafted
			}
			if ofReport && outputfile.Owns(filepath.Join(dir, file)) {
				files = append(files, file)
			}
		}
	}
	return files
}

// ExperimentOfCharts returns the experiment that the charts among files were drawn from. It returns 0
// unless that is exactly one experiment of this archive.
func ExperimentOfCharts(ctx context.Context, from *archive.Archive, dir string, files []string) (int64, error) {
	var uids []string
	seen := map[string]bool{}
	for _, file := range files {
		drawn, err := ReadChart(filepath.Join(dir, file))
		if err != nil {
			continue // a page
		}
		if isOverTime(drawn) {
			continue // the slide on what changed also has the runs of earlier executions
		}
		for _, uid := range drawn.Runs {
			if !seen[uid] {
				uids = append(uids, uid)
			}
			seen[uid] = true
		}
	}
	ids, missing, err := from.Identified(ctx, uids)
	if err != nil || len(ids) == 0 || len(missing) > 0 {
		return 0, err
	}
	runs, err := from.Runs(ctx, ids...)
	if err != nil {
		return 0, err
	}
	for _, run := range runs {
		if run.Experiment != runs[0].Experiment {
			return 0, nil
		}
	}
	return runs[0].Experiment, nil
}

// makeNewDirectory creates a directory, and adds a number to its name if the name is taken.
func makeNewDirectory(path string) (string, error) {
	candidate := path
	for n := 2; ; n++ {
		err := os.Mkdir(candidate, 0o755)
		if !errors.Is(err, fs.ErrExist) {
			return candidate, err
		}
		candidate = fmt.Sprintf("%s.%d", path, n)
	}
}

func moveFiles(files []string, from, to string) error {
	for _, file := range files {
		target := filepath.Join(to, file)
		err := os.MkdirAll(filepath.Dir(target), 0o755)
		if err != nil {
			return err
		}
		err = os.Rename(filepath.Join(from, file), target)
		if err != nil {
			return err
		}
	}
	return nil
}

// isOverTime reports whether a chart may be the slide on what changed. Such a chart records its form.
func isOverTime(p chart.Provenance) bool { return p.Kind == "history" && p.Options["by"] != "" }
