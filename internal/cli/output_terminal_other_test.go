//go:build !linux

package cli

import "testing"

func (shell) runOnTerminal(t *testing.T, _ string) (stdout, stderr string, code int, err error) {
	t.Skip("pseudo-terminals are opened only on Linux")
	return "", "", 0, nil
}
