package web

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/listing"
	"github.com/benchctl/benchctl/internal/app/answering"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/view/page"
)

func experimentAddress(id int64) string { return fmt.Sprintf("/experiments/%d", id) }

// experiment shows the answer of `report N`, and the slides of that report.
func (s *Server) experiment(w http.ResponseWriter, r *http.Request) error {
	text := r.PathValue("experiment")
	id, err := strconv.ParseInt(text, 10, 64)
	if err != nil || id < 1 {
		return &notFound{fmt.Sprintf("Invalid experiment ID %q.", text)}
	}
	e, err := s.Archive.Experiment(r.Context(), id)
	if err != nil {
		return err
	}
	selected := fmt.Sprintf("experiment:%d", id)
	asked := Question{Command: "report", Selection: strconv.FormatInt(id, 10), Notes: r.FormValue("notes") != ""}
	var top opening
	c, err := s.readSelected(r, selected)
	if err == nil {
		const maxSlides = 12
		top, err = s.openingOf(r.Context(), c, maxSlides)
		top.explain(err)
		top.Links = slices.Insert(top.Links, 0, page.Link{Name: "Charts", Address: fmt.Sprintf("/charts?experiment=%d", id)})
		top.Answer, err = s.answer(r.Context(), answering.ReportQuery(c.selected, difference.Criteria{}), asked.Notes)
	}
	if top.Answer != nil && !asked.Notes {
		top.Links = slices.Insert(top.Links, 0, page.Link{Name: "All details", Address: experimentAddress(id) + "?notes=yes"})
	}
	top.explain(err)
	listed := entryOf(listing.Describe(r.Context(), s.Archive, id))
	if listed.Runs > 0 {
		top.Links = slices.Insert(top.Links, 0, page.Link{Name: "Runs", Address: to("/runs", selected)})
	} else if top.Nothing != "" {
		top.Nothing = "The experiment has no runs."
	}
	top.Title = fmt.Sprintf("Experiment %d", id)
	top.Lead = listed.Subject()
	top.Experiment = &listed
	top.Resume = s.resumeCommand(*listed.Listed)
	if top.Resume != "" && listed.Runs > 0 { // its heading says that no run is complete
		top.Nothing = ""
	}
	commands := []string{e.Command, s.Commands.Answer(asked)}
	if again := nextcommand.Repeat(e, s.Archive.Path()); again != "" {
		commands = append(commands, nextcommand.InArchive(again, s.Archive.Path()))
	}
	sections := []page.Section{{ID: "command", Title: "Commands", Code: commands}}
	title := frame{Title: top.Title, Here: "Results", OwnHeading: true}
	return s.page(w, title, part{"opening", top}, part{"sections", sections})
}
