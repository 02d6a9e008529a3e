package reportcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/answerchoice"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/view/reviewfile"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// This file draws an edited review again.

// checkFromFlags rejects what the review's file determines.
func checkFromFlags(cmd *cobra.Command, args []string) (err error) {
	if len(args) > 0 {
		return cmdenv.Usagef("--from takes the runs from the review's file: remove %q", args[0])
	}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if f.Name != "from" && f.Name != "slides" && f.Name != "archive" {
			err = cmdenv.Usagef("--%s cannot be used with --from, which draws the file as it is into its own directory", f.Name)
		}
	})
	return err
}

// reportFrom draws the slides and the page of a review's file. It needs no archive.
func reportFrom(cmd *cobra.Command, a *cmdenv.App, file string, slides []string) error {
	ctx := cmd.Context()
	info, err := os.Stat(file)
	if err == nil && info.IsDir() {
		file = filepath.Join(file, reviewfile.Name)
	}
	review, err := readReview(file)
	if err != nil {
		return &cmdenv.UsageError{Err: fmt.Errorf("%s: %w", file, err)}
	}
	root, err := os.OpenRoot(filepath.Dir(file))
	if err != nil {
		return err
	}
	defer root.Close()
	from, err := a.ReadArchive(ctx)
	switch {
	case err == nil:
		defer from.Close()
	case !errors.Is(err, archive.ErrMissing) || cmd.Flags().Changed("archive"):
		return err
	}
	edited := present.EditedReview{Review: review, Dir: filepath.Dir(file), Slides: slides}
	err = reviewCharts{app: a, from: from, root: root}.read(ctx, &edited)
	if err == nil {
		ctx, err = readAppendix(ctx, a, from, &edited)
	}
	if err == nil {
		err = present.RedrawReview(ctx, a, from, edited)
	}
	if _, hasLine := errors.AsType[*reviewfile.Error](err); hasLine {
		return &cmdenv.UsageError{Err: fmt.Errorf("%s: %w", file, err)}
	}
	if err == nil && review.NoteSections > 0 {
		tables.WriteNotes(a.Stderr, "·", []string{"only the page shows the " + format.Count(review.NoteSections, "section") + " after the heading Notes"})
	}
	if err == nil && edited.WhyNoAppendix != "" {
		tables.WriteNotes(a.Stderr, "!", []string{"the page lacks its appendix, because " + edited.WhyNoAppendix})
	}
	return err
}

func readReview(path string) (*reviewfile.Review, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, errors.Unwrap(err) // the caller names the file
	}
	defer file.Close()
	text, err := readAll(file, limits.ReviewSize)
	if err != nil {
		return nil, err
	}
	return reviewfile.Parse(text)
}

func readAll(file io.Reader, limit limits.Limit) ([]byte, error) {
	content, err := io.ReadAll(io.LimitReader(file, limit.Max+1))
	if int64(len(content)) > limit.Max {
		return nil, limit.Exceeded()
	}
	return content, err
}

// readAppendix computes the result that the draft was written from, or notes why it cannot. It returns a context
// with the names of the draft's sides.
func readAppendix(ctx context.Context, a *cmdenv.App, from *archive.Archive, e *present.EditedReview) (context.Context, error) {
	origin := e.Review.Origin
	switch {
	case origin == nil:
		e.WhyNoAppendix = "the review has no comment that records its experiments"
		return ctx, nil
	case from == nil:
		e.WhyNoAppendix = "it was drawn without the archive of its runs"
		return ctx, nil
	}
	expression, err := cmdenv.Selected(ctx, from, []string{origin.Selection})
	if err != nil {
		return nil, err
	}
	ids, err := present.RunsOfOrigin(ctx, from, origin, expression)
	if errors.Is(err, present.ErrAbsentRuns) {
		e.WhyNoAppendix = err.Error()
		return ctx, nil
	}
	if err != nil {
		return nil, err
	}
	ctx, err = withSides(ctx, a, from, expression, nil, ids, origin.Names)
	if err != nil {
		return nil, err
	}
	f := reportFlags{output: e.Dir, versus: origin.Versus, margin: origin.Margin, metrics: origin.Metrics, require: origin.Require}
	e.Query, err = f.query(expression)
	if err != nil {
		return nil, err
	}
	e.Query.IDs = ids
	e.Result, err = results.Of(ctx, from, e.Query)
	if err != nil {
		return nil, err
	}
	choice, err := answerchoice.Lead(ctx, e.Result, from, e.Query)
	e.Title = origin.Title
	e.Margin = origin.Margin
	e.Missing = choice.Missing
	return ctx, err
}
