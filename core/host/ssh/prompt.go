package ssh

import (
	"os"
	"sync"
)

var terminal sync.Mutex

// lockTerminal lets one login proceed at a time if ssh has a terminal, on which it may ask for a
// password or about a host key.
func lockTerminal() (unlock func()) {
	tty, err := os.Open("/dev/tty")
	if err != nil {
		return func() {}
	}
	tty.Close()
	terminal.Lock()
	return terminal.Unlock
}
