package web

import (
	"context"
	"errors"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/queryrows"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// Query limits.
const (
	maxRows   = 1000 // on a page; the CSV download has all rows
	maxBytes  = 4 << 20
	queryTime = 20 * time.Second
	maxMemory = 512 << 20 // in addition to the memory already in use
)

// queryForm is the form for a query.
type queryForm struct {
	Query, Command string
	Examples       []example
	Tables         tables.Named
}

type example struct{ Name, Address string }

// examples are the sample queries on the SQL page.
var examples = []struct{ name, query string }{
	{"Throughput and p99 of each run", "select run_id, series, store, nodes, threads, conditions, throughput_per_thread, p99_ns\n" +
		"from results order by store, nodes, threads, series"},
	{"Failures by cause", "select store, op, status, sum(count) as failed, min(failures.error) as first\n" +
		"from failures join runs on run_id = runs.id\n" +
		"group by 1, 2, 3 order by 4 desc"},
	{"Warnings by frequency", "select value as warning, count(*) as runs\nfrom runs, json_each(warnings) group by 1 order by 2 desc"},
	{"The slowest operations of the last run", "select phase, thread, op, status, start_ns / 1e9 as at_s, latency_ns / 1e6 as latency_ms\n" +
		"from samples where run_id = (select max(id) from runs)\n" +
		"order by latency_ns desc limit 20"},
}

// otherSiteNotice explains why a query is not run. A link from another site may fill in the form
// but may not run the query, because a query could keep the machine busy.
const otherSiteNotice = "This query came from another site: review it before you run it."

// sql shows the query form and the query's result.
func (s *Server) sql(w http.ResponseWriter, r *http.Request) error {
	query := strings.TrimSpace(r.FormValue("query"))
	columns, err := s.Archive.Columns(r.Context())
	if err != nil {
		return err
	}
	form := queryForm{Query: query, Tables: tableOfColumns(columns)}
	for _, e := range examples {
		form.Examples = append(form.Examples, example{e.name, address("/sql", url.Values{"query": {e.query}})})
	}
	if query != "" {
		form.Command = s.Commands.Query(query)
	}
	lead := "Query the archive with read-only SQL. docs/reference/archive.md explains the tables."
	if err := s.begin(w, frame{Title: "SQL", Lead: lead, Here: "SQL"}); err != nil {
		return err
	}
	if err := execute(w, "asking", form); err != nil {
		return err
	}
	switch {
	case query == "":
		return s.end(w)
	case fromOtherSite(r):
		if err := execute(w, "nothing", otherSiteNotice); err != nil {
			return err
		}
		return s.end(w)
	}
	if err := flushWithProgress(w, "Asking…"); err != nil {
		return err
	}
	began := time.Now()
	var t tables.Table
	var more bool
	err = s.query(r.Context(), query, func(rows *archive.Rows) (err error) {
		t, more, err = queryrows.CollectRows(rows, maxRows, maxBytes)
		return err
	})
	if err != nil {
		return err
	}
	said := format.Count(len(t.Rows), "row") + " in " + format.Duration(time.Since(began)) + "."
	if more {
		said = "The first " + said + " The CSV has all rows."
	}
	if err := execute(w, "lead", said); err != nil {
		return err
	}
	if err := execute(w, "links", []page.Link{{Name: "CSV", Address: address("/files/rows.csv", url.Values{"query": {query}})}}); err != nil {
		return err
	}
	if err := execute(w, "table", tables.Named{Table: t}); err != nil {
		return err
	}
	return s.end(w)
}

// tableOfColumns lists the tables with their columns.
func tableOfColumns(columns map[string][]string) tables.Named {
	t := tables.Named{Folds: true, Columns: []tables.Column{{Name: "table"}, {Name: "columns"}}}
	for _, name := range slices.Sorted(maps.Keys(columns)) {
		t.Rows = append(t.Rows, []string{name, strings.Join(columns[name], ", ")})
	}
	return t
}

// rows serves a query's result as a CSV download.
func (s *Server) rows(w http.ResponseWriter, r *http.Request) error {
	query := strings.TrimSpace(r.FormValue("query"))
	switch {
	case query == "":
		return badRequestf("The query is empty.")
	case fromOtherSite(r):
		return &badRequest{otherSiteNotice}
	}
	return sendWhole(w, "rows.csv", func(file io.Writer) error {
		return s.query(r.Context(), query, func(rows *archive.Rows) error { return queryrows.WriteRows(file, rows, "csv") })
	})
}

// query runs a query within the time and memory limits, and passes its rows to take.
func (s *Server) query(ctx context.Context, query string, take func(*archive.Rows) error) error {
	ctx, cancel := context.WithTimeout(ctx, queryTime)
	defer cancel()
	ctx, stop := machine.WithMemory(ctx, machine.Used()+maxMemory)
	defer stop()
	rows, err := s.Archive.Query(ctx, query)
	if err == nil {
		err = errors.Join(take(rows), rows.Close())
	}
	switch {
	case err == nil:
		return nil
	case errors.Is(context.Cause(ctx), machine.ErrMemory):
		return badRequestf("The query took more than %s of memory: filter by run_id.", format.Size(maxMemory))
	case errors.Is(err, context.DeadlineExceeded):
		return badRequestf("The query took longer than %s: filter by run_id.", format.ExactDuration(queryTime))
	case errors.Is(err, archive.ErrQuery):
		return &badRequest{err.Error()}
	}
	return err
}
