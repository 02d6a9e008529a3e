package rundetails

import (
	"maps"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// interferenceTable returns the table of host interference by phase. It is empty if none was
// recorded.
func interferenceTable(r record.Account) tables.Table {
	others := slices.ContainsFunc(r.Phases, func(p record.Phase) bool { return len(p.Hosts) > 0 })
	if !others && !slices.ContainsFunc(r.Phases, func(p record.Phase) bool { return p.Surroundings != nil }) {
		return tables.Table{}
	}
	t := tables.Table{Columns: []tables.Column{
		{Name: "phase"},
		{Name: "took", Right: true},
		{Name: "longest idle", Right: true},
		{Name: "background CPU", Right: true},
		{Name: "CPU steal", Right: true},
		{Name: "benchctl throttled", Right: true},
		{Name: "waited for CPU", Right: true},
	}}
	if others {
		t.Columns = slices.Insert(t.Columns, 1, tables.Column{Name: "on"})
	}
	seconds := func(s float64) string { return format.Duration(time.Duration(s * float64(time.Second))) }
	for _, p := range r.Phases {
		add := func(on string, s *record.Surroundings) {
			row := []string{phaseCell(p.Name, p.Warmup), format.Duration(max(p.Ended-p.Started, 0)), format.Duration(p.Idle)}
			if others {
				row = slices.Insert(row, 1, on)
			}
			if s != nil {
				row = append(row, seconds(s.ForeignCPUSeconds), seconds(s.StolenCPUSeconds), format.Duration(s.Throttled), format.Duration(s.Pressure))
			} else {
				row = append(row, "–", "–", "–", "–")
			}
			t.Rows = append(t.Rows, row)
		}
		if p.Surroundings != nil || len(p.Hosts) == 0 {
			add("local", p.Surroundings)
		}
		for _, host := range slices.Sorted(maps.Keys(p.Hosts)) {
			add(host, new(p.Hosts[host]))
		}
	}
	return t
}

func processes(r record.Account) tables.Table {
	t := tables.Table{Columns: []tables.Column{
		{Name: "process"},
		{Name: "CPU", Right: true},
		{Name: "cores used", Right: true},
		{Name: "peak memory", Right: true},
		{Name: "read", Right: true},
		{Name: "written", Right: true},
		{Name: "passed to write()", Right: true},
	}}
	for _, p := range r.Processes {
		t.Rows = append(t.Rows, []string{
			p.Name, format.Duration(time.Duration(p.CPUSeconds * float64(time.Second))), formatCores(p),
			format.Size(p.MaxRSSBytes), format.Size(p.ReadBytes), size(p.WrittenBytes), size(p.HandedBytes),
		})
	}
	if slices.ContainsFunc(r.Processes, func(p record.Process) bool { return p.SentBytes != nil }) {
		t.Columns = append(t.Columns, tables.Column{Name: "sent", Right: true}, tables.Column{Name: "received", Right: true})
		for i, p := range r.Processes {
			t.Rows[i] = append(t.Rows[i], size(p.SentBytes), size(p.ReceivedBytes))
		}
	}
	return t
}

// size formats a number of bytes. Nil means that the size is unknown.
func size(bytes *int64) string {
	if bytes == nil {
		return "–"
	}
	return format.Size(*bytes)
}

// formatCores formats the average number of CPU cores that a process used.
func formatCores(p record.Process) string {
	if p.Seconds == 0 {
		return "–"
	}
	return format.Number(p.CPUSeconds / p.Seconds)
}
