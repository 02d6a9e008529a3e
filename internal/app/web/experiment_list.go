package web

import (
	"context"
	"html/template"
	"net/http"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/verdict"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/escape"
)

// experimentList is a table of experiments, the newest first.
type experimentList struct {
	Rows  []listedExperiment
	Total int // set if the list links to the other experiments
}

// listedExperiment is an entry of a list of experiments.
type listedExperiment struct {
	*results.Listed
	Address, CommandLine string
	Title, Setup         string // the two parts of its subject
	Lines                []string
	Details              string        // the sentences after the finding of a sizing that passed
	Started, Status      template.HTML // a complete experiment has no status
}

// experiments lists experiments with their findings, the newest first.
func (s *Server) experiments(w http.ResponseWriter, r *http.Request) error {
	all, err := s.Archive.NewestExperiments(r.Context())
	if err != nil {
		return err
	}
	title := frame{Title: "Experiments", Here: "Experiments"}
	if len(all) == 0 {
		return s.page(w, title, part{"nothing", "The archive has no experiments yet: start one with `benchctl run`."})
	}
	some, pager := paged(r, all, "experiments")
	list, err := s.describeExperiments(r.Context(), some)
	if err != nil {
		return err
	}
	for i, e := range list.Rows {
		list.Rows[i].CommandLine = escape.ShellLine(e.Command)
	}
	return s.page(w, title, part{"experiments", list}, part{"pager", pager})
}

func (s *Server) describeExperiments(ctx context.Context, ids []int64) (list experimentList, _ error) {
	described, err := results.DescribeAll(ctx, s.Archive, ids)
	for _, e := range described {
		list.Rows = append(list.Rows, entryOf(e))
	}
	return list, err
}

func entryOf(e results.Listed) listedExperiment {
	entry := listedExperiment{Listed: &e, Address: experimentAddress(e.ID)}
	separator := ": "
	if e.Name == "" && slices.Contains([]string{"", "benchmark", "import"}, e.Kind) { // the subject has no title
		separator = ", "
	}
	entry.Title, entry.Setup, _ = strings.Cut(e.Subject(), separator)
	entry.Lines = e.Headlines()
	if e.Kind == "sizing" && e.Verdict == verdict.Pass && len(entry.Lines) > 1 {
		entry.Details = strings.Join(entry.Lines[1:], " ")
		entry.Lines = entry.Lines[:1]
	}
	if e.State != string(record.Complete) {
		entry.Status = state(record.State(e.State))
	}
	if !e.StartedAt.IsZero() {
		entry.Started = timeAs("2006-01-02 15:04", e.StartedAt)
	}
	return entry
}
