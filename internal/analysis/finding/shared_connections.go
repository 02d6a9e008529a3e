package finding

import (
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/text/format"
)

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

// scoped returns the cases with shared connections, and names only how they differ from the main setup.
func (s *Sharing) scoped() scoped {
	own := s.Setup.scoped()
	own.where = "with " + dimension.DescribeSharing(strconv.Itoa(s.Connections))
	return own
}

// shrinks reports whether a lead of the main setup is clearly smaller with shared connections.
func (s *Sharing) shrinks(main Setup) bool {
	for _, own := range main.Results {
		for _, shared := range s.Results {
			for _, lead := range own.Pairs {
				smaller := func(p Pair) bool {
					return p.Matches(lead) && p.Ratio.High < lead.Ratio.Low || p.Mirrors(lead) && p.Ratio.Inverse().High < lead.Ratio.Low
				}
				if own.overlaps(shared) && lead.Ratio.Behind() && slices.ContainsFunc(shared.Pairs, smaller) {
					return true
				}
			}
		}
	}
	return false
}

// isSharing reports whether a setup is the one that the headline states as [Setups.Sharing].
func (m Setups) isSharing(s *Setup) bool {
	return m.Sharing != nil && m.Hardware == nil && s.Size == m.Sharing.Size && s.Settings == m.Sharing.Settings
}

// expects reports whether a store should have a result in the setup.
func (s Setup) expects(store int) bool { return s.Unplanned == nil || !s.Unplanned[store] }
