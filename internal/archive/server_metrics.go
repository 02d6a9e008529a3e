package archive

import (
	"bytes"
	"compress/gzip"
	"context"
	"database/sql"
	"database/sql/driver"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
)

var serverMetricTable = table[record.ServerMetric]{"server_metrics", []column[record.ServerMetric]{
	{"run_id", func(m *record.ServerMetric) any { return &m.RunID }},
	{"metric", func(m *record.ServerMetric) any { return &m.Name }},
	{"kind", func(m *record.ServerMetric) any { return &m.Kind }},
	{"unit", func(m *record.ServerMetric) any { return &m.Unit }},
	{"topic", func(m *record.ServerMetric) any { return &m.Topic }},
	{"label", func(m *record.ServerMetric) any { return &m.Label }},
}}

var serverSecondTable = table[record.ServerSecond]{"server_seconds", []column[record.ServerSecond]{
	{"run_id", func(s *record.ServerSecond) any { return &s.RunID }},
	{"at_ns", func(s *record.ServerSecond) any { return &s.At }},
	{"node", func(s *record.ServerSecond) any { return &s.Node }},
	{"metric", func(s *record.ServerSecond) any { return &s.Metric }},
	{"seconds", func(s *record.ServerSecond) any { return &s.Seconds }},
	{"value", func(s *record.ServerSecond) any { return &s.Value }},
	{"count", func(s *record.ServerSecond) any { return &s.Count }},
}}

var serverPhaseTable = table[record.ServerPhase]{"server_phases", []column[record.ServerPhase]{
	{"run_id", func(p *record.ServerPhase) any { return &p.RunID }},
	{"phase", func(p *record.ServerPhase) any { return &p.Phase }},
	{"node", func(p *record.ServerPhase) any { return &p.Node }},
	{"metric", func(p *record.ServerPhase) any { return &p.Metric }},
	{"value", func(p *record.ServerPhase) any { return &p.Value }},
	{"count", func(p *record.ServerPhase) any { return &p.Count }},
	{"peak", func(p *record.ServerPhase) any { return &p.Peak }},
	{"buckets", func(p *record.ServerPhase) any { return encodedIf[[]record.Bucket]{&p.Buckets} }},
}}

var serverScrapeTable = table[record.ServerScrape]{"server_scrapes", []column[record.ServerScrape]{
	{"run_id", func(s *record.ServerScrape) any { return &s.RunID }},
	{"phase", func(s *record.ServerScrape) any { return &s.Phase }},
	{"node", func(s *record.ServerScrape) any { return &s.Node }},
	{"resets", func(s *record.ServerScrape) any { return &s.Resets }},
	{"series", func(s *record.ServerScrape) any { return compressed[[]record.ServerSeries]{&s.Series} }},
}}

// compressed stores a value as JSON, compressed with gzip.
type compressed[T any] struct{ at *T }

func (c compressed[T]) Value() (driver.Value, error) {
	var data bytes.Buffer
	w := gzip.NewWriter(&data)
	err := errors.Join(json.NewEncoder(w).Encode(*c.at), w.Close())
	return data.Bytes(), err
}

func (c compressed[T]) Scan(value any) error {
	var nothing T
	*c.at = nothing
	data, _ := value.([]byte)
	text, err := gunzip(data)
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(text), c.at)
}

// gunzip decompresses text. It is also the SQL function of that name.
func gunzip(data []byte) (string, error) {
	const maxBytes = 64 << 20 // limits the output, because the archive may be untrusted
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return "", fmt.Errorf("gunzip: %w", err)
	}
	text, err := io.ReadAll(io.LimitReader(r, maxBytes+1))
	switch {
	case err != nil:
		return "", fmt.Errorf("gunzip: %w", err)
	case len(text) > maxBytes:
		return "", fmt.Errorf("gunzip: the text is larger than %d MiB", maxBytes>>20)
	}
	return string(text), nil
}

// putRows copies the rows, sets the run id in each copy, and enqueues the copies.
func putRows[T any](w *RunWriter, rows []T, run func(*T) *int64, insert func(context.Context, *sql.Tx, []T) error) error {
	rows = slices.Clone(rows)
	for i := range rows {
		*run(&rows[i]) = w.id
	}
	return w.put(entry{bytes: entryBytes * len(rows), change: func(ctx context.Context, tx *sql.Tx) error { return insert(ctx, tx, rows) }})
}

// ServerMetrics records which curated metrics the run has.
func (w *RunWriter) ServerMetrics(metrics []record.ServerMetric) error {
	return putRows(w, metrics, func(m *record.ServerMetric) *int64 { return &m.RunID }, serverMetricTable.insertAll)
}

// ServerSeconds records the values of the curated metrics for intervals between
// consecutive scrapes.
func (w *RunWriter) ServerSeconds(seconds []record.ServerSecond) error {
	runID := func(s *record.ServerSecond) *int64 { return &s.RunID }
	return putRows(w, seconds, runID, func(ctx context.Context, tx *sql.Tx, rows []record.ServerSecond) error {
		return insertSealed(ctx, tx, serverSecondTable, rows, w.totals.sealed)
	})
}

// ServerPhases records the values of the curated metrics for a whole phase.
func (w *RunWriter) ServerPhases(phases []record.ServerPhase) error {
	return putRows(w, phases, func(p *record.ServerPhase) *int64 { return &p.RunID }, serverPhaseTable.insertAll)
}

// ServerScrape records every metric series that a node exposed during a phase.
func (w *RunWriter) ServerScrape(scrape record.ServerScrape) error {
	return putRows(w, []record.ServerScrape{scrape}, func(s *record.ServerScrape) *int64 { return &s.RunID }, serverScrapeTable.insertAll)
}

// readOf reads the rows of the given runs, or of all runs, ordered by run and then by the
// columns in `order`.
func readOf[T any](ctx context.Context, a *Archive, doing string, from table[T], order string, ids []int64) ([]T, error) {
	found, err := read(ctx, a, doing, from, whereIn("run_id", ids)+" order by run_id, "+order, ids)
	if err != nil {
		return nil, err
	}
	return found, a.soundIfSmall(ctx, doing, from.name)
}

const readingServerMetrics = "read server metrics"

// ServerMetrics describes the curated metrics of the given runs, or of all runs, ordered by
// run and name.
func (a *Archive) ServerMetrics(ctx context.Context, ids ...int64) ([]record.ServerMetric, error) {
	return readOf(ctx, a, readingServerMetrics, serverMetricTable, "metric", ids)
}

// ServerSeconds returns the per-second values of the curated metrics for the given runs,
// or for all runs, ordered by run, time, node and metric.
func (a *Archive) ServerSeconds(ctx context.Context, ids ...int64) ([]record.ServerSecond, error) {
	return readOf(ctx, a, readingServerMetrics, serverSecondTable, "at_ns, node, metric", ids)
}

// ServerPhases returns the curated metrics of each measured phase of the given runs, or of
// all runs, ordered by run, phase name, node and metric.
func (a *Archive) ServerPhases(ctx context.Context, ids ...int64) ([]record.ServerPhase, error) {
	return readOf(ctx, a, readingServerMetrics, serverPhaseTable, "phase, node, metric", ids)
}
