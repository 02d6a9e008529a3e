//go:build !linux

package host

import "io"

// claim does nothing, because this system has no abstract sockets. Another process may
// pick the same port until a node listens on it.
func claim(int) (io.Closer, error) { return unmarked{}, nil }

type unmarked struct{}

func (unmarked) Close() error { return nil }
