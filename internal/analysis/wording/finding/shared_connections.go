package finding

import (
	"strconv"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Sharing is the main setup with shared connections.
type Sharing struct {
	NamedSetup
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

// describe names how the setup differs from the main one.
func (s *Sharing) describe() string {
	return "with " + dimension.DescribeSharing(strconv.Itoa(s.Connections))
}

// expects reports whether a store should have a result in the setup.
func (s NamedSetup) expects(store int) bool { return s.Unplanned == nil || !s.Unplanned[store] }
