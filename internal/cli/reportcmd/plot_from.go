package reportcmd

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file redraws a chart from what its file records.

// restore reads the chart that --from names, and completes the flags from it.
func (f *plotFlags) restore(flags *pflag.FlagSet) (chart.Provenance, error) {
	drawn, err := present.ReadChart(f.from)
	if err != nil {
		return drawn, err
	}
	if len(drawn.Runs) == 0 {
		drawn.Runs, err = runsOfFirstPart(f.from, drawn, present.ReadChart)
	}
	if err != nil {
		return drawn, err
	}
	err = restoreFlags(flags, drawn.Options)
	if err != nil {
		return drawn, fmt.Errorf("%s: %w", f.from, err)
	}
	f.output = cmp.Or(f.output, f.from)
	return drawn, nil
}

// runsOfFirstPart returns the runs of a large chart, which only the file of its first part lists.
func runsOfFirstPart(file string, part chart.Provenance, read func(file string) (chart.Provenance, error)) ([]string, error) {
	extension := filepath.Ext(file)
	name := strings.TrimSuffix(file, fmt.Sprintf("-part%d%s", part.Picture, extension)) + extension
	first, err := read(name)
	if err != nil || first.Digest() != part.RunsSHA256 {
		return nil, fmt.Errorf("%s is part %d of a large chart, and only the first part lists its runs: "+
			"keep both files in one directory, under their original names", file, part.Picture)
	}
	return first.Runs, nil
}

// redrawPart renders the part of a figure that a file held. If the figure is now divided differently, it
// renders all parts, so that the file loses no result.
func redrawPart(a *cmdenv.App, figure chart.Figure, drawn chart.Provenance, file string, format chart.Format, look chart.Theme) error {
	if drawn.Picture < 1 {
		return cmdenv.Usagef("invalid part %d in the chart's metadata: plot the chart without --from", drawn.Picture)
	}
	parts := figure.Pictures()
	if drawn.Picture <= len(parts) {
		_, err := present.DrawPicture(a, cmdenv.WriteNamed, parts[drawn.Picture-1], file, format, look)
		return err
	}
	nearest := min(drawn.Picture, len(parts))
	_, whole, err := present.DrawWhole(a, cmdenv.WriteNamed, figure, parts[nearest-1], file, format, look)
	if err != nil {
		return err
	}
	holds := "the whole chart"
	if !whole {
		holds = fmt.Sprintf("part %d of %d", nearest, len(parts))
	}
	tables.WriteNotes(a.Stderr, "·", []string{fmt.Sprintf(
		"the file was part %d of an earlier layout, and %s now has %s", drawn.Picture, file, holds)})
	return nil
}

// restoreFlags restores the flags recorded in a chart file, except those given on the command
// line.
func restoreFlags(flags *pflag.FlagSet, options map[string]string) error {
	for name, value := range options {
		if name == storename.SidesOption { // withSides restores it
			continue
		}
		known := name == "require" || slices.Contains(lookFlags, name) ||
			slices.ContainsFunc(plot.All, func(k plot.Kind) bool { return slices.Contains(k.Flags, name) })
		if !known {
			return cmdenv.Usagef("the chart was drawn with option %q, which this version of benchctl does not support", name)
		}
		if flags.Changed(name) {
			continue
		}
		values := []string{value}
		if name == "require" {
			values = strings.Fields(value)
		}
		for _, value := range values {
			if err := flags.Set(name, value); err != nil {
				return &cmdenv.UsageError{Err: err}
			}
		}
	}
	return nil
}

// withUnfinished adds the other selected runs of a chart's experiments. A chart records only complete
// runs, but it must still warn of the others, which may have violated a guarantee.
func withUnfinished(ctx context.Context, from *archive.Archive, ids []int64, e *selection.Expression) ([]int64, error) {
	if e.OfOperations() || e.Last() > 0 { // such a selection cannot be matched against a run without a result
		return ids, nil
	}
	drawn := slices.Sorted(slices.Values(ids))
	unfinished := map[string][]int64{}
	experiments := map[string]bool{}
	match := e.Matcher()
	keys := e.Keys()
	err := from.Values(ctx, append(keys, "experiment", "state"), func(id int64, values []string) {
		experiment := values[len(keys)]
		state := values[len(keys)+1]
		if _, found := slices.BinarySearch(drawn, id); found {
			experiments[experiment] = true
		} else if state != string(record.Complete) && match(values[:len(keys)]) {
			unfinished[experiment] = append(unfinished[experiment], id)
		}
	})
	if err != nil {
		return nil, err
	}
	for experiment := range experiments {
		ids = append(ids, unfinished[experiment]...)
	}
	slices.Sort(ids)
	return ids, nil
}
