// Package connlimit recognizes a server that enforces its connection limit by closing new connections without a reason.
package connlimit

import (
	"errors"
	"io"
	"sync"
	"syscall"
)

// Servers remembers which servers are up. A server that is shutting down or electing a leader, and a proxy in front of
// a dead server, also close new connections, but they drop the established ones first. The zero value is ready to use.
type Servers struct{ up sync.Map }

// Answered notes the first response on a new connection.
func (s *Servers) Answered(address string) { s.up.Store(address, true) }

// Failed notes the error of a connection on which the server had responded.
func (s *Servers) Failed(address string, err error) {
	if HungUp(err) {
		s.up.Delete(address)
	}
}

// Refused reports whether the error of a new connection, which had no response, shows the server's limit.
func (s *Servers) Refused(address string, err error) bool {
	_, up := s.up.Load(address)
	return up && HungUp(err)
}

// HungUp reports whether an error means that the server has closed the connection.
func HungUp(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
}
