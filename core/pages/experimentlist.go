package pages

import (
	"context"
	"html/template"
	"net/http"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/internal/values/escape"
)

// listedExperiment is an entry of a list of experiments.
type listedExperiment struct {
	*results.Listed
	Address, CommandLine string
	Started, Status      template.HTML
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
	for i, e := range list {
		list[i].CommandLine = escape.ShellLine(e.Command)
	}
	return s.page(w, title, part{"experiments", list}, part{"pager", pager})
}

// recentExperiments returns the opening of the first page.
func (s *Server) recentExperiments(ctx context.Context) (part, error) {
	const most = 5
	all, err := s.Archive.NewestExperiments(ctx)
	if err != nil {
		return part{}, err
	}
	list, err := s.describeExperiments(ctx, all[:min(len(all), most)])
	return part{"recent", list}, err
}

func (s *Server) describeExperiments(ctx context.Context, ids []int64) (list []listedExperiment, err error) {
	for _, id := range ids {
		e := results.Describe(ctx, s.Archive, id)
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		entry := listedExperiment{Listed: &e, Address: experimentAddress(id), Status: state(record.State(e.State))}
		if !e.StartedAt.IsZero() {
			entry.Started = timeOf(e.StartedAt)
		}
		list = append(list, entry)
	}
	return list, nil
}
