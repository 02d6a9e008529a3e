package finding

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/sharing"
)

// This file states the main setup both ways: with a connection for each thread, and with shared ones.

// Sharing is the main setup with shared connections.
type Sharing struct {
	Setup
	OnePerThread bool     // without sharing, each thread of every store has exactly one connection
	Libraries    []string // the client libraries, as far as the drivers name them
}

// compares reports whether there is a ranking with shared connections. s may be nil.
func (s *Sharing) compares() bool { return s != nil && len(s.Cases()) > 0 }

// StateLibraries returns a sentence without a full stop, or "". s may be nil.
func (s *Sharing) StateLibraries() string {
	if s == nil || len(s.Libraries) == 0 {
		return ""
	}
	return "The clients use " + List(s.Libraries)
}

// NameOwnConnections names the connections of the main setup, such as "64 connections".
func (s *Sharing) NameOwnConnections() string {
	threads, err := strconv.Atoi(s.Size[Threads])
	if err != nil || !s.OnePerThread {
		return "separate connections"
	}
	return format.Count(threads, "connection")
}

// titleOfMain states the order of the stores in the main setup, and then with shared connections.
func (m Setups) titleOfMain(w writer) string {
	main := m.MainSetup()
	if !m.Sharing.compares() {
		return main.title(w)
	}
	w = w.withoutIntervals()
	connections := sharing.Describe(strconv.Itoa(m.Sharing.Connections))
	leads := m.stateSharedLeads(w, strings.Replace(connections, "connection", "one", 1))
	if leads != "" {
		return fmt.Sprintf("%s with %s, %s", main.title(w), m.Sharing.NameOwnConnections(), leads)
	}
	shared := main
	shared.Results = m.Sharing.Results
	if shared.title(w) == main.title(w) {
		return main.title(w) + ", also with " + connections
	}
	main.Settings = join(", ", main.Settings, "each with its own connection")
	shared = Setup{Settings: "with " + connections, Results: m.Sharing.Results}
	return main.title(w) + "; " + lowerFirst(shared.title(w))
}

// stateSharedLeads returns a clause on the leads with shared connections. It returns "" unless one of two stores
// leads all results of the main setup, and the other leads none with shared connections.
func (m Setups) stateSharedLeads(w writer, connections string) string {
	main := m.MainSetup()
	if len(main.Results) != len(m.Sharing.Results) || len(main.Results) > 1 && !main.SplitsWritesAndReads() || main.Results[0].Case == nil {
		return ""
	}
	first := main.Results[0].Case
	var factors, led, open []string
	for i, r := range slices.Concat(main.Results, m.Sharing.Results) {
		shared := i >= len(main.Results)
		switch {
		case r.Case == nil || r.Case.Incomparable || len(r.Case.Rivals) > 1 || !r.Case.Rivals[0].Ratio.Known():
			return ""
		case shared && r.Case.Outcome() != Differs:
			open = append(open, r.Name)
		case !r.ledBy(first.Leader) || r.Case.Rivals[0].Side != first.Rivals[0].Side:
			return ""
		case shared:
			factors = append(factors, w.factors(r.Case.Rivals[0].Ratio))
			led = append(led, r.Name)
		}
	}
	switch {
	case len(factors) == 0:
		return "but has no clear lead with " + connections
	case len(open) > 0:
		return fmt.Sprintf("and %s for %s with %s (no clear lead for %s)", factors[0], led[0], connections, open[0])
	case len(factors) == 2 && factors[0] == factors[1]:
		return "and " + factors[0] + " for both with " + connections
	}
	return "and " + List(factors) + " with " + connections
}

// isSharing reports whether a setup is the one that the headline states as [Setups.Sharing].
func (m Setups) isSharing(s *Setup) bool {
	return m.Sharing != nil && m.Hardware == nil && s.Size == m.Sharing.Size && s.Settings == m.Sharing.Settings
}

// expects reports whether a store should have a result in the setup.
func (s Setup) expects(store int) bool { return s.Unplanned == nil || !s.Unplanned[store] }
