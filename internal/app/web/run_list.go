package web

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/rundetails"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// address joins a path and an optional query.
func address(path string, query url.Values) string {
	if len(query) == 0 {
		return path
	}
	return path + "?" + query.Encode()
}

// to returns the URL of path with a selection.
func to(path, selected string) string {
	if selected == "" {
		return path
	}
	return address(path, url.Values{"select": {selected}})
}

// link returns an HTML link for a table cell.
func link(to, text string) template.HTML {
	return template.HTML(fmt.Sprintf(`<a href="%s">%s</a>`, template.HTMLEscapeString(to), template.HTMLEscapeString(text)))
}

// runsPage is the data of the template "run-list".
type runsPage struct {
	Filters *filters
	Nothing string // why no run is listed
	Links   []page.Link
	Table   tables.Named
	Pager   pager
	Command string
}

// runFilters returns the filters of the list of runs, or nil if the archive has no runs. Their values take a scan
// of all runs, so the unfiltered list of a large archive only links to them.
func (s *Server) runFilters(r *http.Request) (*filters, error) {
	const maxScanned = 1000
	asked := r.URL.Query()
	asked.Del("page")
	asked.Del(tokenWord)
	count, err := s.Archive.CountRuns(r.Context())
	if err == nil && count > maxScanned && len(asked) == 0 { // after an error, the scan names the corrupt runs
		return &filters{}, nil
	}
	entries, err := s.experimentEntries(r.Context())
	if err != nil || len(entries) == 0 {
		return nil, err
	}
	return s.readFilters(r, entries, false, "workload", "store", "nodes", "threads", "state")
}

// runs lists the runs that the filters select, the newest first.
func (s *Server) runs(w http.ResponseWriter, r *http.Request) error {
	f, err := s.runFilters(r)
	if err != nil {
		return err
	}
	title := frame{Title: "Runs", Here: "Runs"}
	if f == nil {
		return s.page(w, title, part{"nothing", noRuns})
	}
	f.Home = "/runs"
	f.Action = "/runs"
	expression, chosen, err := s.filtered(r, f)
	if errors.As(err, new(*fieldError)) || errors.As(err, new(*notFound)) {
		p := runsPage{Filters: f}
		if f.show(err) != nil {
			p.Nothing = err.Error()
		}
		title.Status = f.status
		return s.page(w, title, part{"run-list", p})
	}
	if err != nil {
		return err
	}
	ids, pager, err := s.runsOnPage(r, chosen)
	if err != nil {
		return err
	}
	lines, err := s.Archive.Lines(r.Context(), ids...)
	if err != nil {
		return err
	}
	slices.SortFunc(lines, func(a, b record.Line) int { return cmp.Compare(slices.Index(ids, a.ID), slices.Index(ids, b.ID)) })
	text := expression.String()
	state := f.state()
	state.Set("experiment", f.Experiment)
	links := []page.Link{
		{Name: "Charts of these runs", Address: address("/charts", state)},
		{Name: "Compare these runs", Address: to("/compare", text)},
		{Name: "History", Address: to(historyPath, text)},
	}
	return s.page(w, title, part{"run-list", runsPage{Filters: f, Links: links, Command: s.Commands.Runs(text), Table: listed(lines), Pager: pager}})
}

// runsOnPage returns the selected runs on the requested page, most recently started first.
func (s *Server) runsOnPage(r *http.Request, chosen []int64) ([]int64, pager, error) {
	if len(chosen) == 0 && len(s.Archive.LeftOut()) == 0 {
		// After an error, the full read below skips the corrupt runs or fails in the same way.
		if runs, err := s.Archive.CountRuns(r.Context()); err == nil {
			p := pagerOf(r, runs, "runs")
			if ids, err := s.Archive.NewestRuns(r.Context(), p.skipped(), perPage); err == nil {
				return ids, p, nil
			}
		}
	}
	all, err := s.newest(r.Context(), chosen)
	ids, p := paged(r, all, "runs")
	return ids, p, err
}

// newest sorts the chosen runs, or all runs, the most recently started first.
func (s *Server) newest(ctx context.Context, chosen []int64) ([]int64, error) {
	type begun struct {
		run int64
		at  string // a sortable timestamp
	}
	var all []begun
	add := func(run int64, values []string) {
		if _, is := slices.BinarySearch(chosen, run); is || len(chosen) == 0 {
			all = append(all, begun{run, values[0]})
		}
	}
	var err error
	if keys := []string{selection.Started}; len(chosen) == 0 || len(chosen) > perPage || s.Archive.ValuesOf(ctx, chosen, keys, add) != nil {
		all = nil
		err = s.Archive.Values(ctx, keys, add)
	}
	slices.SortFunc(all, func(a, b begun) int { return cmp.Or(cmp.Compare(b.at, a.at), cmp.Compare(b.run, a.run)) })
	ids := make([]int64, len(all))
	for i, b := range all {
		ids[i] = b.run
	}
	return ids, err
}

// listed returns the terminal's run list with links, timestamps and throughput sparklines.
func listed(lines []record.Line) tables.Named {
	t := tables.Named{Table: rundetails.RunsTable(lines), Folds: true}
	settings := takeSettings(&t.Table, lines)
	const timelineData = "over time"
	at := slices.IndexFunc(t.Columns, func(c tables.Column) bool { return c.Name == "ops" }) + 1
	t.Columns = slices.Insert(t.Columns, at, tables.Column{Name: timelineData})
	for i := range t.Rows {
		t.Rows[i] = slices.Insert(t.Rows[i], at, "")
	}
	t.Show = func(row, column int) template.HTML {
		l, cell := lines[row], t.Rows[row][column]
		switch t.Columns[column].Name {
		case "run":
			return link(fmt.Sprintf("/runs/%d", l.ID), cell)
		case "experiment":
			return link(experimentAddress(l.Experiment), cell)
		case "started":
			return timeOf(l.StartedAt)
		case "setup":
			return template.HTML(fmt.Sprintf(`%s <span class="settings">%s</span>`, template.HTMLEscapeString(cell), template.HTMLEscapeString(settings[row])))
		case "state":
			return state(record.State(cell))
		case timelineData:
			if l.State == record.Running || l.Ops == 0 || l.Origin != "" {
				return ""
			}
			return template.HTML(fmt.Sprintf(`<img class="course" src="/runs/%d/throughput.svg" width="80" height="16" alt="" loading="lazy">`, l.ID))
		}
		return ""
	}
	return t
}

// takeSettings replaces the columns of a run list that describe the setup by one column, so that the
// table fits the page however many settings vary. That column names the store and its size. The
// workload and the other settings are returned for each row, without the options that all
// runs of its store and workload share.
func takeSettings(t *tables.Table, lines []record.Line) (settings []string) {
	column := func(name string) int {
		return slices.IndexFunc(t.Columns, func(c tables.Column) bool { return c.Name == name })
	}
	store, workload := column("store"), column("workload")
	varying := column("warnings") + 1
	for _, row := range t.Rows {
		words := []string{row[workload]}
		for j := varying; j < len(row); j++ {
			differs := func(other []string) bool {
				return other[store] == row[store] && other[workload] == row[workload] && other[j] != row[j]
			}
			isOption := strings.HasPrefix(t.Columns[j].Name, selection.OptionPrefix)
			if row[j] != "" && row[j] != selection.Measured && (!isOption || slices.ContainsFunc(t.Rows, differs)) {
				words = append(words, selection.Short(t.Columns[j].Name)+"="+row[j])
			}
		}
		settings = append(settings, strings.Join(words, ", "))
	}
	for i, row := range t.Rows {
		name := lines[i].Store
		if lines[i].Nodes > 0 {
			name += ", " + format.Count(lines[i].Nodes, "node")
		}
		if lines[i].Threads > 0 {
			name += ", " + format.Count(lines[i].Threads, "thread")
		}
		t.Rows[i] = slices.Replace(row[:varying], store, workload+1, name)
	}
	t.Columns = slices.Replace(t.Columns[:varying], store, workload+1, tables.Column{Name: "setup"})
	return settings
}

// state renders a run state, highlighted if it needs attention.
func state(of record.State) template.HTML {
	if of == record.Running {
		return `<a class="state running" href="/live">running</a>`
	}
	return template.HTML(fmt.Sprintf(`<span class="state %s">%[1]s</span>`, template.HTMLEscapeString(string(of))))
}

// sparkline draws how many operations succeeded in each second of a run.
func (s *Server) sparkline(w http.ResponseWriter, r *http.Request) error {
	run, err := s.numbered(r)
	if err != nil {
		return err
	}
	seconds, err := s.Archive.ThreadSeconds(r.Context(), run)
	if err != nil {
		return err
	}
	last := 0
	for _, of := range seconds {
		last = max(last, of.Second)
	}
	const width, height, maxColumns = 80.0, 16.0, 80
	each := last/maxColumns + 1 // seconds per column
	ops, highest := make([]float64, last/each+1), 1.0
	for _, of := range seconds {
		if of.Second >= 0 && metric.OpInTotal(of.Op) {
			ops[of.Second/each] += float64(of.Ops)
			highest = max(highest, ops[of.Second/each])
		}
	}
	w.Header().Set("Content-Type", "image/svg+xml")
	fmt.Fprintf(w, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %g %g">`, width, height)
	for i, n := range ops {
		column := width / float64(len(ops))
		tall := n / highest * height
		fmt.Fprintf(w, `<rect x="%.2f" y="%.2f" width="%.2f" height="%.2f" fill="#4a86d0"/>`, float64(i)*column, height-tall, max(column-0.4, 0.4), tall)
	}
	_, err = fmt.Fprint(w, "</svg>")
	return err
}

// numbered returns the id of the run in the request's path.
func (s *Server) numbered(r *http.Request) (int64, error) {
	text := r.PathValue("run")
	if text == selection.Last {
		run, _, err := s.Archive.Newest(r.Context())
		if err == nil && run == 0 {
			err = &notFound{"The archive has no runs yet."}
		}
		return run, err
	}
	run, err := strconv.ParseInt(text, 10, 64)
	if err != nil || run < 1 {
		return 0, &notFound{fmt.Sprintf("Invalid run ID %q.", text)}
	}
	return run, nil
}
