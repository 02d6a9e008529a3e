package kinds

import (
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/sharing"
)

// mostBars is the number of bars whose labels are legible across a slide.
const mostBars = 12

const cpuTime workload.Figure = "cpu"

// briefStores compares the stores in the main setup.
func briefStores(b *briefing, compared finding.Setups) (chart.Figure, error) {
	if len(b.stores) < 2 {
		return chart.Figure{}, errkind.Errorf(ErrBrief, "all compared runs are of %s, but this chart needs several stores", b.stores[0])
	}
	main := compared.MainSetup()
	f := b.figure(capital(topic(b.l, b.primary)))
	if compared.Sharing != nil && len(compared.Sharing.Cases()) > 0 {
		b.addBothWays(&f, main, compared.Sharing)
	} else {
		b.addMainSetup(&f, compared)
	}
	stateFinding(&f, b.l, "store")
	s := validFindings(b.l)
	if s == nil {
		return f, nil
	}
	concerns := finding.Of(s).StateConcerns()
	if concerns != "" {
		f.Findings = []string{concerns}
	}
	f.Findings = append(f.Findings, finding.Of(s).Qualifiers()...)
	return f, nil
}

// addBothWays draws the main setup with a connection for each thread, and with shared connections.
func (b *briefing) addBothWays(f *chart.Figure, main finding.Setup, shared *finding.Sharing) {
	f.Title = capital(quantityOf(b.l, b.primary)) + " " + main.String() + ", as measured"
	drawn := []finding.Setup{main, shared.Setup}
	groups := []string{shared.NameOwnConnections(), sharing.Describe(strconv.Itoa(shared.Connections))}
	b.addRanked(f, drawn...)
	for i := range f.Panels {
		f.Panels[i].Groups = groups
	}
}

// addMainSetup draws the main setup, and what its results cost. The other setups replace that resource
// usage if they reverse the order of the stores.
func (b *briefing) addMainSetup(f *chart.Figure, compared finding.Setups) {
	main := compared.MainSetup()
	reversed := b.setupsThatReverse(compared)
	drawn := []finding.Setup{main}
	if len(main.Results) > 1 {
		drawn = append(drawn, reversed...)
	}
	b.addRanked(f, drawn...)
	alike := finding.Setups{Stores: b.stores, All: setupsLikeMain(compared)}
	switch {
	case len(f.Panels) == 1 && len(alike.Reversals()) > 0:
		b.addOtherSetups(f, compared)
	case len(f.Panels) == 1 && len(b.l.Phases) == 1:
		b.addResourceUsage(f, main)
	case len(reversed) == 0:
		b.captionCPUTime(f, main)
	}
}

// setupsThatReverse returns the other node and thread counts at which a leader of the main setup is
// clearly behind in the same operation, as far as a slide has room for them.
func (b *briefing) setupsThatReverse(compared finding.Setups) []finding.Setup {
	main := compared.MainSetup()
	reversed := slices.DeleteFunc(setupsLikeMain(compared), func(s finding.Setup) bool { return s.Size == main.Size || !b.reverses(s, main) })
	room := max(mostBars/(len(b.stores)*len(main.Results))-1, 0)
	return reversed[:min(len(reversed), room)]
}

// reverses reports whether a leader of the main setup is clearly behind in the same operation of a setup.
func (b *briefing) reverses(s, main finding.Setup) bool {
	return len(s.Results) == len(main.Results) && !slices.EqualFunc(main.Results, s.Results, func(own, other finding.SetupResult) bool {
		return own.Case == nil || !slices.ContainsFunc(other.Pairs, func(p finding.Pair) bool {
			return p.Behind == b.stores[own.Case.Leader] && p.Ratio.Behind() && p.Incomparable == ""
		})
	})
}

// addRanked is like addSetups, with the lead in each setup.
func (b *briefing) addRanked(f *chart.Figure, setups ...finding.Setup) {
	panels := b.addSetups(f, setups...)
	s := validFindings(b.l)
	if s == nil {
		return
	}
	for i, values := range panels {
		for place, setup := range setups {
			result, _ := resultWith(setup.Results, values.parts[0])
			b.addLead(&f.Panels[len(f.Panels)-len(panels)+i], place, finding.Of(s), result)
		}
	}
}

// addOtherSetups adds a panel with the other node and thread counts, unless they would take too many
// bars or their operations disagree.
func (b *briefing) addOtherSetups(f *chart.Figure, compared finding.Setups) {
	alike := setupsLikeMain(compared)
	others := slices.DeleteFunc(slices.Clone(alike), func(s finding.Setup) bool { return s.Size == compared.MainSetup().Size })
	agree := len(newSetupValues(b.l).split(b.seriesOf(alike), b.primary)) == 1
	if !agree || len(others) == 0 || len(others)*len(b.stores) > mostBars {
		return
	}
	b.addRanked(f, others...)
	f.Columns = 2
	f.Panels[1].Title = "other setups"
	f.Panels[1].Wide = len(others) > 1
	chart.Match(f.Panels)
}

// showsUsage reports whether a slide has room for a kind of resource usage, and every store has a value.
func (b *briefing) showsUsage(setup finding.Setup, of workload.Figure, part comparison.Part) bool {
	const mostStores = 4
	unknown := func(s *comparison.Series) bool { return s.Answer(of, part).Value == 0 }
	return len(b.stores) <= mostStores && groupOf(b.primary) != metric.Resources && !slices.ContainsFunc(b.seriesOf([]finding.Setup{setup}), unknown)
}

// addResourceUsage adds narrow panels with the servers' CPU time and memory in the only phase. It
// omits memory that cannot be ranked.
func (b *briefing) addResourceUsage(f *chart.Figure, setup finding.Setup) {
	part := comparison.Part{Phase: b.l.Phases[0]}
	for _, of := range []workload.Figure{cpuTime, metric.Memory} {
		m := metric.Of(of)
		if !b.l.Ranks(m.Name) || !b.showsUsage(setup, of, part) {
			continue
		}
		bars := b.noBars()
		b.addGroup(bars, setup, of, panelValues{
			parts: []comparison.Part{part},
			of:    func(s *comparison.Series) stats.Estimate { return s.Answer(of, part) },
		})
		panel := barPanel(f, bars, f.Panels[0].Groups, nounOf(m.Name), scaleOf(m.Unit).Unit)
		panel.YLabel = "all nodes together; less is better"
		f.Panels[0].Wide = len(b.stores) == 2 || len(f.Panels) == 1
		f.Panels = append(f.Panels, panel)
	}
	f.Columns = len(f.Panels)
}

// captionCPUTime puts the servers' CPU time per operation below the bars, if each panel is one phase.
func (b *briefing) captionCPUTime(f *chart.Figure, setup finding.Setup) {
	panels := b.source.split(b.seriesOf([]finding.Setup{setup}), b.primary)
	unsuitable := func(v panelValues) bool { return len(v.parts) != 1 || !b.showsUsage(setup, cpuTime, v.parts[0]) }
	if !isThroughput(b.primary) || slices.ContainsFunc(panels, unsuitable) {
		return
	}
	for i, values := range panels {
		b.caption(&f.Panels[i], func(store string, _ int) string {
			s := b.seriesIn(setup, store)
			if s == nil {
				return ""
			}
			return phrase.If(len(b.stores) == 2, "server ") + "CPU " + formatNanoseconds(s.Answer(cpuTime, values.parts[0]).Value) + "/op"
		})
	}
}

// briefHardware compares the stores in the main setup under each emulated latency.
func briefHardware(b *briefing, compared finding.Setups) (chart.Figure, error) {
	h := compared.Hardware
	if h == nil {
		return chart.Figure{}, errkind.Errorf(ErrBrief, "this chart needs several stores under several emulated latencies")
	}
	var setups []finding.Setup
	var groups []string
	for _, c := range h.Conditions {
		setups = append(setups, c.Setup)
		groups = append(groups, h.Name(c.Latencies))
	}
	f := b.figure(capital(quantityOf(b.l, b.primary)) + " " + h.Where + ", as measured")
	b.addRanked(&f, setups...)
	for i := range f.Panels {
		f.Panels[i].Groups = groups
	}
	stateFinding(&f, b.l, "hardware")
	return f, nil
}
