package pages

import (
	"cmp"
	"context"
	"html/template"
	"net/http"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/internal/values/escape"
)

// The first page shows this many experiments and slides.
const (
	firstExperiments = 10
	firstSlides      = 5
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

// firstPage shows the slides of the archive's report, and the newest experiments. The report reads every
// run, so a page that cannot list all experiments does not wait for it.
func (s *Server) firstPage(w http.ResponseWriter, r *http.Request) error {
	asked := r.URL.Query()
	if asked.Has("select") || asked.Has("page") { // earlier releases listed the runs here
		return s.runs(w, r)
	}
	all, err := s.Archive.NewestExperiments(r.Context())
	if err != nil {
		return err
	}
	title := frame{Title: "Results", Here: "Results"}
	if len(all) == 0 {
		return s.page(w, title, part{"nothing", "The archive has no runs yet: start one with `benchctl run`."})
	}
	list, err := s.describeExperiments(r.Context(), all[:min(len(all), firstExperiments)])
	if err != nil {
		return err
	}
	for i := range list.Rows {
		list.Rows[i].Details = "" // the page of all experiments has them
	}
	if len(all) > firstExperiments {
		list.Total = len(all)
	}
	top := opening{Deferred: true}
	if list.Total == 0 || asked.Has("slides") {
		top, err = s.openingOfArchive(r)
		top.explain(err)
		top.Violated, err = s.violatedRuns(r, "")
		top.explain(err)
	}
	top.Title = cmp.Or(top.Title, title.Title)
	title.OwnHeading = true
	return s.page(w, title, part{"opening", top}, part{"recent", list})
}

func (s *Server) openingOfArchive(r *http.Request) (opening, error) {
	c, err := s.readSelected(r, "")
	if err != nil {
		return opening{}, err
	}
	return s.openingOf(r.Context(), c, firstSlides)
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
	if e.Kind == "sizing" && e.Verdict == comparison.StatusPass && len(entry.Lines) > 1 {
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
