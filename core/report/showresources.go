package report

import (
	"maps"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
)

// interferenceTable returns the table of host interference by phase. It is empty if none was
// recorded.
func interferenceTable(r record.Account) Table {
	others := slices.ContainsFunc(r.Phases, func(p record.Phase) bool { return len(p.Hosts) > 0 })
	if !others && !slices.ContainsFunc(r.Phases, func(p record.Phase) bool { return p.Surroundings != nil }) {
		return Table{}
	}
	t := Table{Columns: []Column{
		{"phase", false}, {"took", true}, {"longest idle", true},
		{"background CPU", true}, {"CPU steal", true}, {"benchctl throttled", true}, {"waited for CPU", true},
	}}
	if others {
		t.Columns = slices.Insert(t.Columns, 1, Column{"on", false})
	}
	seconds := func(s float64) string { return format.Duration(time.Duration(s * float64(time.Second))) }
	for _, p := range r.Phases {
		name := p.Name
		if p.Warmup {
			name += " (warm-up)"
		}
		add := func(on string, s *record.Surroundings) {
			row := []string{name, format.Duration(max(p.Ended-p.Started, 0)), format.Duration(p.Idle)}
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

func processes(r record.Account) Table {
	t := Table{Columns: []Column{
		{"process", false},
		{"CPU", true},
		{"cores used", true},
		{"peak memory", true},
		{"read", true},
		{"written", true},
		{"passed to write()", true},
	}}
	for _, p := range r.Processes {
		t.Rows = append(t.Rows, []string{
			p.Name, format.Duration(time.Duration(p.CPUSeconds * float64(time.Second))), cores(p),
			format.Size(p.MaxRSSBytes), format.Size(p.ReadBytes), size(p.WrittenBytes), size(p.HandedBytes),
		})
	}
	if slices.ContainsFunc(r.Processes, func(p record.Process) bool { return p.SentBytes != nil }) {
		t.Columns = append(t.Columns, Column{"sent", true}, Column{"received", true})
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

// cores formats the average number of CPU cores that a process used.
func cores(p record.Process) string {
	if p.Seconds == 0 {
		return "–"
	}
	return format.Number(p.CPUSeconds / p.Seconds)
}
