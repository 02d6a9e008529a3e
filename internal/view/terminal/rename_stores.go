package terminal

import (
	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/historygate"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/view/document"
)

// This file gives the stores their [storename.Names] in a finished document or section.

func newRenamer(names storename.Names) document.Renamer {
	return document.Renamer{Note: names.Renamer(), Text: names.ProseRenamer()}
}

// GuaranteesOf returns a line on the guarantees of each store.
func GuaranteesOf(c *conclusion.Comparison) []string {
	return document.Map(c.Guarantees, NamesIn(c).Series)
}

// RenamerOf returns the renamer that gives the stores of a comparison their display names.
func RenamerOf(c *conclusion.Comparison) document.Renamer { return newRenamer(NamesIn(c)) }

// NamesIn names the stores of a comparison, which may be nil.
func NamesIn(c *conclusion.Comparison) storename.Names {
	var runs []*comparison.Run
	for i := 0; c != nil && i < len(c.Workloads); i++ {
		runs = append(runs, c.Workloads[i].Selected().Runs...)
	}
	return storename.Of(runs)
}

// RenamerOfReview disregards the experiments that a review leaves out.
func RenamerOfReview(r *conclusion.Review) document.Renamer {
	return newRenamer(condition.ReviewNames(r))
}

func (h History) renamer() document.Renamer {
	var runs []*comparison.Run
	for _, s := range h.Series {
		for _, p := range s.Points {
			runs = append(runs, historygate.RunsAt(p)...)
		}
	}
	return newRenamer(storename.Of(runs))
}
