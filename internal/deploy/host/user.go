package host

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"

	"github.com/benchctl/benchctl/internal/deploy/process"
)

// User is the ordinary user as whom a process runs if the host's own user is root. That needs Linux.
type User struct {
	Name string `json:"name"` // if the host has no such account, the user "nobody" is used
	// Args is the number of arguments at the end of [Command.Args] that run as the user. Those before
	// them are wrappers, which need root.
	Args int `json:"args"`
	// Owns lists the directories that are given to the user, with their contents, before the process starts.
	// Enters lists those of their parents that may be opened for the user to pass through.
	Owns   []string `json:"owns,omitempty"`
	Enters []string `json:"enters,omitempty"`
	// Reaches lists the directories that the process opens by their paths. It does not start if the user cannot.
	Reaches []string `json:"reaches,omitempty"`
}

// asUser prepares the directories of a command's user, and returns the command that switches to that user.
func (c Command) asUser() (Command, error) {
	if c.User == nil || runtime.GOOS != "linux" {
		return c, nil
	}
	account, err := process.FindAccount(c.User.Name)
	if account == nil || err != nil {
		return c, err
	}
	if c.User.Args < 1 || c.User.Args > len(c.Args) {
		return c, fmt.Errorf("cannot run %d of %d arguments as the user %s", c.User.Args, len(c.Args), c.User.Name)
	}
	err = account.Admit(c.User.Enters, c.User.Owns, c.User.Reaches)
	if err != nil {
		return c, err
	}
	file, err := os.Executable()
	if err != nil {
		return c, err
	}
	if len(c.Finally) > 0 { // it may run after this process has died, so it needs the file
		c.Finally = slices.Concat(account.Prefix(file), c.Finally)
	}
	running := file
	if process.Visible() { // the file may have been replaced
		running = fmt.Sprintf("/proc/%d/exe", os.Getpid())
	}
	first := len(c.Args) - c.User.Args
	err = exec.Command(c.Args[first]).Err // a missing program gets its usual error
	c.Args = slices.Concat(c.Args[:first], account.Prefix(running), c.Args[first:])
	c.Env = slices.Concat([]string{"HOME=" + c.Dir}, c.Env) // root's is out of reach
	return c, err
}
