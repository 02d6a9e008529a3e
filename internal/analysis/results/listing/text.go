package listing

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Headlines returns the first few findings of an experiment, as every list shows them.
func (e *Listed) Headlines() (lines []string) {
	const maxFindings = 3
	details := fmt.Sprintf("`benchctl report %d`", e.ID)
	if len(e.Findings) == 0 && e.Complete > 0 && e.Error == "" {
		return []string{"see " + details}
	}
	for i, f := range e.Findings {
		if i >= maxFindings && len(e.Findings) > maxFindings+1 && f.Invalid == "" && f.failed == 0 {
			continue
		}
		text := cmp.Or(f.brief, f.Headline)
		if f.Invalid != "" {
			text = "Invalid result [" + f.Invalid + "]. For reference only: " + text
		}
		if f.Workload != "" && len(e.Workloads) > 1 {
			text = f.Workload + ": " + text
		}
		lines = append(lines, text)
	}
	if more := len(e.Findings) - len(lines); more > 0 {
		lines = append(lines, details+" has "+format.Count(more, "more finding"))
	}
	return lines
}

// ShortError returns the experiment's error in one line. Of a quoted log, it keeps the last line.
func (e *Listed) ShortError() string {
	const maxRunes = 200
	shorten := func(line string) string {
		if runes := []rune(line); len(runes) > maxRunes {
			return string(runes[:maxRunes]) + "…"
		}
		return line
	}
	lines := strings.Split(strings.TrimSpace(e.Error), "\n")
	if len(lines) == 1 {
		return shorten(lines[0])
	}
	return shorten(lines[0]) + " … " + shorten(strings.TrimSpace(lines[len(lines)-1]))
}

// Progress returns the number of complete runs, and the planned number if that is higher.
func (e *Listed) Progress() string {
	switch {
	case e.Complete < e.Planned:
		return fmt.Sprintf("%d/%d", e.Complete, e.Planned)
	case e.Kind != "" || e.Runs > 0:
		return format.Integer(e.Complete)
	}
	return "–"
}

// Subject says what an experiment compared, such as "lock on etcd and NATS, 1 and 3 nodes, 10 threads".
// It ends with the labels, the given options, and the parameters that tell it from the others of its list.
func (e *Listed) Subject() string {
	title, setup := e.TitleAndSetup()
	switch {
	case setup == "":
		return title
	case e.title() == "":
		return title + ", " + setup
	}
	return title + ": " + setup
}

// TitleAndSetup returns the two parts of the subject. An experiment without a name has its workloads and stores as its title.
func (e *Listed) TitleAndSetup() (title, setup string) {
	var parts, varied []string
	if len(e.Stores) > 0 {
		parts = append(parts, abridge(e.workloadNames())+" on "+finding.List(e.storeNames()))
	}
	if len(e.Setups) > 1 {
		parts = append(parts, "setups "+abridge(e.Setups))
	}
	threads := e.Threads
	if e.Kind == "sizing" || e.clients != nil && !e.threaded { // the threads only sustain the rate
		threads = nil
	}
	for _, sizes := range []struct {
		values []int
		noun   string
	}{{e.Nodes, "node"}, {threads, "thread"}, {e.clients, "client"}} {
		if n := len(sizes.values); n > 0 {
			parts = append(parts, formatSizes(sizes.values[:n-1])+format.Count(sizes.values[n-1], sizes.noun))
		}
	}
	for _, d := range dimension.All {
		if values := e.Dimensions[d.Key]; len(values) > 0 {
			parts = append(parts, d.Key+" "+finding.List(values))
		}
	}
	if len(e.faults) > 0 {
		parts = append(parts, abridge(e.faults))
	}
	for _, key := range e.Varied {
		if len(e.Dimensions[key]) <= 1 {
			varied = append(varied, selection.Short(key))
		}
	}
	if len(varied) > 0 {
		parts = append(parts, "by "+abridge(varied))
	}
	parts = append(parts, e.settings.abridged()...)
	if e.title() == "" && len(parts) > 0 {
		return parts[0], strings.Join(parts[1:], ", ")
	}
	return e.title(), strings.Join(parts, ", ")
}

// title returns the kind and the name of an experiment, or "" if it has neither.
func (e *Listed) title() string {
	switch {
	case e.Kind == "bisection":
		return "bisection (" + strings.TrimPrefix(e.Name, "bisect: ") + ")"
	case e.Kind == "benchmark", e.Kind == "import", strings.HasPrefix(e.Name, e.Kind+"@"):
		return e.Name
	}
	return strings.TrimSpace(e.Kind + " " + e.Name)
}

// formatSizes formats the sizes before the largest, as the start of a list or of a range.
func formatSizes(smaller []int) string {
	switch len(smaller) {
	case 0:
		return ""
	case 1:
		return format.Integer(smaller[0]) + " and "
	}
	return format.Integer(smaller[0]) + " to "
}

// abridge joins the first few names, and counts the others.
func abridge(names []string) string {
	const maxNames = 4
	if len(names) <= maxNames+1 {
		return finding.List(names)
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:maxNames], ", "), len(names)-maxNames)
}
