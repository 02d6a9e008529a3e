package plot

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// maxEvents is the maximum number of event lines that a chart can show legibly.
const maxEvents = 24

// nearlyOne is a fraction of a run's duration. Events that are closer together than this
// count as simultaneous, because their lines would merge.
const nearlyOne = 0.01

// eventGroup is a group of similar, nearly simultaneous events.
type eventGroup struct {
	at    time.Duration // the time of the first event
	label string
}

// participles name the faults that happen to a node.
var participles = map[string]string{"kill": "killed", "stop": "stopped", "pause": "paused", "partition": "cut off", "power": "powered off"}

// events returns a line for each moment at which something happened, descriptions of all events during the
// load, and the number of events omitted. A line names only the cause. During a fault, sessions get no line.
func (t timed) events() (rules chart.Rules, said []string, more int) {
	for _, at := range t.loadEvents() {
		if len(rules.X) >= maxEvents {
			more += len(at)
			continue
		}
		groups := groupEvents(at)
		for _, g := range groups {
			said = append(said, g.label+" at "+format.Moment(g.at))
		}
		if slices.ContainsFunc(at, t.isCause) {
			rules.X = append(rules.X, chart.Rule{At: float64(groups[0].at), Label: groups[0].label})
		}
	}
	return rules, said, more
}

// isCause reports whether an event is more than a step or a consequence of a fault.
func (t timed) isCause(e record.Event) bool {
	subject, _, _ := strings.Cut(e.Kind, "-")
	if !slices.Contains([]string{injected, "node", "session", "cluster"}, subject) || e.Kind == "node-log" {
		return false // benchctl's own records
	}
	routine := subject == "session" || e.Kind == "node-started" || e.Kind == "node-ready"
	return !routine || !slices.ContainsFunc(t.faults, func(f record.Fault) bool { return isDuring(f, e) })
}

// repeatsFault reports whether an event only confirms what a fault did to one of its nodes. A node may take a while
// to do so, and would then seem to have been hit twice.
func (t timed) repeatsFault(e record.Event) bool {
	confirms := slices.Contains([]string{"node-killed", "node-stopped", "node-paused", "node-power-lost"}, e.Kind)
	return confirms && slices.ContainsFunc(t.faults, func(f record.Fault) bool {
		return participles[f.Action] != "" && slices.Contains(f.Nodes, e.Node) && isDuring(f, e)
	})
}

func isDuring(f record.Fault, e record.Event) bool {
	return f.Injected <= e.At && (f.Undone == 0 || e.At <= f.Undone)
}

// eventsOf returns the beginning of a fault and, if it was undone, its end.
func eventsOf(f record.Fault) []record.Event {
	begin, end := f.Action, f.Action+" over"
	if done := participles[f.Action]; done != "" && len(f.Nodes) > 0 {
		nodes := strings.Join(f.Nodes, ", ")
		begin, end = nodes+" "+done, nodes+" back"
	}
	events := []record.Event{{At: f.Injected, Kind: injected, Detail: begin}}
	if f.Undone > 0 {
		events = append(events, record.Event{At: f.Undone, Kind: injected, Detail: end})
	}
	return events
}

// isAboutMetrics reports whether an event only says how a metric was obtained, or why it is missing, as "no-node-cpu" does.
func isAboutMetrics(e record.Event) bool {
	return strings.HasPrefix(e.Kind, "no-") || e.Kind == "reads-checked" || e.Kind == "slices"
}

// loadEvents returns the events during the load, with nearly simultaneous ones grouped.
func (t timed) loadEvents() [][]record.Event {
	end := t.end()
	during := moreslices.Filter(t.runTimeline.Events, func(e record.Event) bool { return !t.repeatsFault(e) })
	for _, f := range t.faults {
		during = append(during, eventsOf(f)...)
	}
	during = slices.DeleteFunc(during, func(e record.Event) bool { return e.At < 0 || e.At > end || isAboutMetrics(e) })
	slices.SortStableFunc(during, func(a, b record.Event) int { return cmp.Compare(a.At, b.At) })
	var moments [][]record.Event
	for _, e := range during {
		last := len(moments) - 1
		if last < 0 || float64(e.At-moments[last][0].At) > nearlyOne*float64(end) {
			moments = append(moments, nil)
			last++
		}
		moments[last] = append(moments[last], e)
	}
	return moments
}

// injected is the event kind that represents a fault.
const injected = "fault"

// groupEvents merges simultaneous events of the same kind. Faults and node events come
// first because they cause the other events. Session events come last.
func groupEvents(events []record.Event) []eventGroup {
	var faults, nodes, others, sessions []eventGroup
	names, met := map[string][]string{}, map[string]int{} // node names and event counts, by kind
	for _, e := range events {
		met[e.Kind]++
		if strings.HasPrefix(e.Kind, "node-") {
			names[e.Kind] = append(names[e.Kind], e.Node)
		}
	}
	for _, e := range events {
		if e.Kind == injected {
			faults = append(faults, eventGroup{e.At, e.Detail})
			continue
		}
		n := met[e.Kind]
		delete(met, e.Kind)
		node, ofNode := strings.CutPrefix(e.Kind, "node-")
		session, ofSession := strings.CutPrefix(e.Kind, "session-")
		switch {
		case n == 0: // this kind was already reported
		case ofNode:
			nodes = append(nodes, eventGroup{e.At, strings.Join(names[e.Kind], ", ") + " " + node})
		case ofSession && len(sessions) > 0:
			sessions[0].label += fmt.Sprintf(", %s %s", format.Integer(int64(n)), session)
		case ofSession:
			sessions = append(sessions, eventGroup{e.At, format.Count(n, "session") + " " + session})
		case n > 1:
			others = append(others, eventGroup{e.At, format.Integer(int64(n)) + " times " + e.Kind})
		default:
			others = append(others, eventGroup{e.At, e.Kind})
		}
	}
	return slices.Concat(faults, nodes, others, sessions)
}
