//go:build !linux

package clitest

import "testing"

// RunOnTerminal skips the test.
func (Shell) RunOnTerminal(t *testing.T, _ string) (stdout, stderr string, code int, err error) {
	t.Skip("pseudo-terminals are opened only on Linux")
	return "", "", 0, nil
}
