package web

import (
	"context"
	"fmt"
	"html/template"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/listing"
	"github.com/benchctl/benchctl/internal/app/answering"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// activity changes whenever the state of the experiment that ran last can change.
type activity struct {
	experiment, run int64
	alive           bool // the experiment's process is still running
}

// idle returns the view while no run is in progress. It judges an experiment only once.
func (f *follower) idle(ctx context.Context) (view, error) {
	now, err := f.lastActivity(ctx)
	if err != nil || now.experiment == 0 {
		return view{Said: "No run in progress."}, err
	}
	if now == f.seen {
		return f.ending, nil
	}
	v, err := f.server.ending(ctx, listing.Describe(ctx, f.archive, now.experiment), "")
	if err == nil {
		*f = follower{server: f.server, archive: f.archive, seen: now, ending: v}
	}
	return v, err
}

// lastActivity finds the newest measured experiment, or an older one if it has been resumed since.
func (f *follower) lastActivity(ctx context.Context) (now activity, err error) {
	now.run, now.experiment, err = f.archive.Newest(ctx)
	if err != nil || now.experiment == 0 {
		return now, err
	}
	newest, err := f.archive.Experiment(ctx, now.experiment)
	if err != nil {
		return now, err
	}
	run, err := f.archive.Run(ctx, now.run) // there may be none yet
	if err == nil && run.Origin == nil && run.StartedAt.After(newest.CreatedAt) {
		now.experiment = run.Experiment
	}
	now.alive, err = f.archive.InProgress(ctx, now.experiment)
	return now, err
}

// ending is the data of the template "ending".
type ending struct {
	*listing.Listed
	Answer        *answerView
	Failed        string // why there is no answer
	Resume, Again string // command lines
}

var endings = map[record.State]string{
	record.Running:     "is preparing its next run",
	record.Complete:    "has finished",
	record.Interrupted: "was interrupted",
	record.Failed:      "has failed",
}

// ending returns the view that says how an experiment ended. If the server is about to exit, `again` is the
// command that starts it again.
func (s *Server) ending(ctx context.Context, e listing.Listed, again string) (view, error) {
	how, known := endings[record.State(e.State)]
	if !known {
		how = "cannot be read"
	}
	v := view{
		Said: fmt.Sprintf("Experiment %d %s.", e.ID, how),
		Name: e.Subject(),
		Link: page.Link{Name: fmt.Sprintf("Results of experiment %d", e.ID), Address: "." + experimentAddress(e.ID)},
		Last: again != "",
	}
	if e.State == string(record.Running) {
		return v, nil
	}
	shown := ending{Listed: &e, Resume: s.resumeCommand(e), Again: again}
	if e.Complete > 0 {
		answer, err := s.report(ctx, e.ID)
		shown.Answer = answer
		if err != nil {
			shown.Failed = errorText(err)
		}
	}
	var html strings.Builder
	err := execute(&html, "ending", shown)
	v.Result = template.HTML(completeCommands(relative(html.String(), "./"), s.Archive.Path()))
	return v, err
}

// resumeCommand returns the command that resumes an experiment, unless it has an answer, which would say so.
func (s *Server) resumeCommand(e listing.Listed) string {
	stopped := e.State == string(record.Interrupted) || e.State == string(record.Failed)
	if stopped && e.Complete == 0 {
		return nextcommand.Resume(e.ID, s.Archive.Path())
	}
	return ""
}

// report returns the answer of `report N`.
func (s *Server) report(ctx context.Context, experiment int64) (*answerView, error) {
	selected, err := selection.Parse(fmt.Sprintf("experiment:%d", experiment))
	if err != nil {
		return nil, err
	}
	return s.answer(ctx, answering.ReportQuery(selected, difference.Criteria{}), false)
}

// Finish queues an experiment's result as the last view of the open live pages, before the server exits with
// the experiment's process. `again` is the command that starts the server again.
func (s *Server) Finish(ctx context.Context, experiment int64, again string) {
	if !s.live.watched() {
		return
	}
	v, err := s.ending(ctx, listing.DescribeEnded(ctx, s.Archive, experiment), again)
	if err != nil {
		v = view{Failed: err.Error(), Last: true}
	}
	s.live.broadcast(v)
}
