package web

import (
	"cmp"
	"errors"
	"html/template"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/listing"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/escape"
)

// experimentList is a table of experiments, the newest first.
type experimentList struct {
	Rows   []listedExperiment
	Total  int        // set if the list links to the other experiments
	Kept   url.Values // the search and the page, which the button keeps
	TooFew bool       // the user has asked to compare fewer than two
}

// listedExperiment is an entry of a list of experiments.
type listedExperiment struct {
	*listing.Listed
	Address, CommandLine string
	Title, Setup         string // the two parts of its subject
	Lines                []string
	Ticked               bool
	Details              string        // the sentences after the finding of a sizing that passed
	Started, Status      template.HTML // a complete experiment has no status
}

// experiments lists the experiments that a search finds, with their findings, the newest first.
func (s *Server) experiments(w http.ResponseWriter, r *http.Request) error {
	if hasTwoTicks(r) {
		return s.redirectTicked(w, r)
	}
	form := selectionForm{Action: "/experiments", Select: r.FormValue("select"), Button: "Search", Fields: fieldsOf(r, "note")}
	parts, err := s.experimentsParts(r)
	return s.formPage(w, frame{Title: "Experiments", Here: "Experiments"}, form, parts, err)
}

func (s *Server) experimentsParts(r *http.Request) ([]part, error) {
	all, err := s.searchExperiments(r)
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, &notFound{"The archive has no experiments yet: start one with `benchctl run`."}
	}
	some, pager := paged(r, all, "experiments")
	list, err := s.describeExperiments(r, some)
	for i, e := range list.Rows {
		list.Rows[i].CommandLine = escape.ShellLine(e.Command)
	}
	return []part{{"experiments", list}, {"pager", pager}}, err
}

// searchExperiments returns the experiments that `benchctl experiments` lists for the selection, and whose notes
// have all requested words.
func (s *Server) searchExperiments(r *http.Request) ([]int64, error) {
	expression, err := s.selected(r)
	if invalid, ok := errors.AsType[*badRequest](err); ok {
		err = &badRequest{strings.TrimSuffix(invalid.Error(), ".") + ". To search the notes, use the other field."}
	}
	if err != nil {
		return nil, inField("select", err)
	}
	words := strings.Fields(strings.ToLower(r.FormValue("note")))
	if expression.String() == "" && len(words) == 0 {
		return s.Archive.NewestExperiments(r.Context())
	}
	ids, _, err := listing.SelectExperiments(r.Context(), s.Archive, expression)
	if err != nil {
		return nil, inField("select", explainNoRuns(err))
	}
	if last := expression.Last(); last != 0 {
		ids = ids[:min(len(ids), last)]
	}
	if len(words) == 0 {
		return ids, nil
	}
	experiments, err := s.Archive.Experiments(r.Context(), ids...)
	matches := map[int64]bool{}
	for _, e := range experiments {
		matches[e.ID] = !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(strings.ToLower(e.Note), word) })
	}
	ids = slices.DeleteFunc(ids, func(id int64) bool { return !matches[id] })
	if err == nil && len(ids) == 0 {
		err = inField("note", &notFound{"No selected experiment has a note with these words."})
	}
	return ids, err
}

func hasTwoTicks(r *http.Request) bool {
	return r.FormValue("compare") != "" && len(r.Form["experiment"]) > 1
}

// redirectTicked leads to `compare A B` for two experiments, and to `compare A B C` for more. The earliest is the
// baseline.
func (s *Server) redirectTicked(w http.ResponseWriter, r *http.Request) error {
	ticked := r.Form["experiment"]
	slices.SortFunc(ticked, func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }) // in numeric order
	at := url.Values{"select": {term("experiment", ticked...)}, "by": {"experiment"}}
	if len(ticked) == 2 {
		at = url.Values{"baseline": {term("experiment", ticked[0])}, "select": {term("experiment", ticked[1])}}
	}
	return redirect(w, r, address(comparePath, at))
}

func (s *Server) describeExperiments(r *http.Request, ids []int64) (experimentList, error) {
	list := experimentList{Kept: r.URL.Query(), TooFew: r.FormValue("compare") != ""}
	maps.DeleteFunc(list.Kept, func(name string, _ []string) bool { return name != "select" && name != "note" && name != "page" })
	described, err := listing.DescribeAll(r.Context(), s.Archive, ids)
	for _, e := range described {
		entry := entryOf(e)
		entry.Ticked = slices.Contains(r.Form["experiment"], strconv.FormatInt(e.ID, 10))
		list.Rows = append(list.Rows, entry)
	}
	return list, err
}

func entryOf(e listing.Listed) listedExperiment {
	entry := listedExperiment{Listed: &e, Address: experimentAddress(e.ID)}
	entry.Title, entry.Setup = e.TitleAndSetup()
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
