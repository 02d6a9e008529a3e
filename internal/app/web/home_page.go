package web

import (
	"cmp"
	"net/http"
)

// The first page shows this many experiments and slides.
const (
	firstExperiments = 10
	firstSlides      = 5
)

// firstPage shows the slides of the archive's report, and the newest experiments. The report reads every
// run, so a page that cannot list all experiments does not wait for it.
func (s *Server) firstPage(w http.ResponseWriter, r *http.Request) error {
	if hasTwoTicks(r) {
		return s.redirectTicked(w, r)
	}
	if r.FormValue("select") != "" { // the list of runs had this address
		return redirect(w, r, address("/runs", r.URL.Query()))
	}
	all, err := s.Archive.NewestExperiments(r.Context())
	if err != nil {
		return err
	}
	title := frame{Title: "Results", Here: "Results"}
	if len(all) == 0 {
		return s.page(w, title, part{"nothing", noRuns})
	}
	list, err := s.describeExperiments(r, all[:min(len(all), firstExperiments)])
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
	if list.Total == 0 || r.URL.Query().Has("slides") {
		top, err = s.openingOfArchive(r)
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
	view, viewErr := s.viewOf(r.Context(), c.answer, false)
	top, err := s.openingOf(r.Context(), c, firstSlides)
	top.explain(err)
	if viewErr == nil {
		top.Alerts = view.alerts()
	}
	return top, viewErr
}
