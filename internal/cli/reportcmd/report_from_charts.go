package reportcmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/outputfile"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/reviewfile"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// reviewCharts finds the charts and pictures of an edited review.
type reviewCharts struct {
	app  *cmdenv.App
	from *archive.Archive // nil if there is none
	root *os.Root         // the review's directory

	reviews plotting.Reviews
}

// errNoRedraw means that a chart of benchctl can only be placed as it is.
var errNoRedraw = errors.New("cannot be drawn again")

func (c reviewCharts) read(ctx context.Context, e *present.EditedReview) error {
	e.Figures = map[string]chart.Figure{}
	e.Copies = map[string]chart.Figure{}
	c.reviews = plotting.Reviews{}
	var placed []string
	for _, image := range e.Review.Images() {
		if _, isRead := e.Figures[image.Path]; isRead {
			continue
		}
		isPlaced, err := c.readImage(ctx, e, image.Path)
		if err != nil {
			return &reviewfile.Error{Line: image.Line, Err: fmt.Errorf("%s: %w", image.Path, err)}
		}
		if isPlaced {
			placed = append(placed, image.Path)
		}
	}
	if placed != nil {
		tables.WriteNotes(c.app.Stderr, "·", []string{
			"these charts are placed as they are, because " + c.app.ArchivePath + " cannot draw them again: " + strings.Join(placed, ", "),
		})
	}
	return nil
}

// readImage adds the figure of a file to the review. It reports whether that is a chart that had to be placed as a picture.
func (c reviewCharts) readImage(ctx context.Context, e *present.EditedReview, name string) (isPlaced bool, _ error) {
	file, err := c.readFile(name)
	if err != nil {
		return false, err
	}
	recorded, err := chart.ReadProvenance(bytes.NewReader(file))
	isChart := err == nil
	if isChart && e.Review.Origin.IsOfAnotherDraft(recorded) {
		return false, errors.New("it shows other runs than the comment at the end of the review records: copy the charts and that comment from the same draft")
	}
	var figure chart.Figure
	if isChart {
		figure, err = c.redraw(ctx, recorded, name)
	}
	pngName := strings.TrimSuffix(name, path.Ext(name)) + ".png"
	switch {
	case err == nil:
		e.Figures[name] = figure
		if c.needsCopy(pngName, name, recorded) {
			figure.Provenance = recorded
			e.Copies[pngName] = figure
		}
		return false, nil
	case isChart && !errors.Is(err, errNoRedraw):
		return false, err
	case isChart && pngName != name:
		file = c.readCopy(pngName, recorded)
		if file == nil {
			return false, fmt.Errorf("%w, and there is no %s of the same chart to place instead", err, pngName)
		}
	}
	figure = chart.Figure{}
	figure.Image, err = chart.DecodeImage(file)
	e.Figures[name] = figure
	return isChart, err
}

func (c reviewCharts) readFile(name string) ([]byte, error) {
	info, err := c.root.Stat(name)
	if err != nil {
		return nil, errors.Unwrap(err) // the caller names the file
	}
	if !info.Mode().IsRegular() {
		return nil, errors.New("not a regular file")
	}
	file, err := c.root.Open(name)
	if err != nil {
		return nil, errors.Unwrap(err)
	}
	defer file.Close()
	return readAll(file, limits.ChartFileSize)
}

// readCopy returns the PNG of a chart, or nil if that file is absent or shows another chart.
func (c reviewCharts) readCopy(name string, of chart.Provenance) []byte {
	file, _ := c.readFile(name) // no content has no provenance
	own, err := chart.ReadProvenance(bytes.NewReader(file))
	if err != nil || !own.HasSameDrawing(of) {
		return nil
	}
	return file
}

// needsCopy reports whether benchctl should write a chart's PNG, for readers who lack its runs.
func (c reviewCharts) needsCopy(pngName, name string, of chart.Provenance) bool {
	if pngName == name || c.readCopy(pngName, of) != nil {
		return false
	}
	_, err := c.root.Lstat(pngName)
	return errors.Is(err, os.ErrNotExist) || outputfile.IsUnchanged(filepath.Join(c.root.Name(), pngName))
}

// redraw builds a chart from its recorded runs, as `plot --from` does.
func (c reviewCharts) redraw(ctx context.Context, recorded chart.Provenance, name string) (figure chart.Figure, err error) {
	if _, known := plotting.FindKind(recorded.Kind); !known {
		return figure, fmt.Errorf("a chart of the kind %s %w", recorded.Kind, errNoRedraw)
	}
	if c.from == nil {
		return figure, fmt.Errorf("it %w without %s", errNoRedraw, c.app.ArchivePath)
	}
	f := plotFlags{from: name, reviews: c.reviews}
	flags := &cobra.Command{}
	f.declare(flags)
	if len(recorded.Runs) == 0 {
		recorded.Runs, err = runsOfFirstPart(name, recorded, c.readProvenance)
	}
	if err == nil {
		err = restoreFlags(flags.Flags(), recorded.Options)
	}
	if err != nil {
		return figure, err
	}
	_, err = f.draw(ctx, c.app, c.from, recorded, flags.Flags().Changed, func(drawn chart.Figure) error {
		figure = drawn
		return nil
	})
	if errors.Is(err, errMissingRuns) || errors.Is(err, archive.ErrPruned) || errors.Is(err, plotting.ErrOtherNumbers) {
		return figure, fmt.Errorf("it %w (%w)", errNoRedraw, err)
	}
	if err == nil && figure.Empty() {
		err = plotting.ExplainEmpty(figure, chart.ErrEmpty)
	}
	if err != nil || recorded.Picture < 1 {
		return figure, err
	}
	parts := figure.Pictures()
	if recorded.Picture > len(parts) {
		return figure, fmt.Errorf("it %w, because it is part %d of an earlier layout", errNoRedraw, recorded.Picture)
	}
	return parts[recorded.Picture-1], nil
}

func (c reviewCharts) readProvenance(name string) (chart.Provenance, error) {
	file, err := c.readFile(name)
	if err != nil {
		return chart.Provenance{}, err
	}
	return chart.ReadProvenance(bytes.NewReader(file))
}
