package driver

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Server returns the command that starts a store's server. The argument `option` names an
// option of type [Program]. If that option is set, the command is its value. Otherwise the
// command is the plugin's own binary with the given subcommand, which runs the bundled
// server. Call Server in Guarantees too, so that an invalid program is reported before
// anything starts.
func (s Setup) Server(store, option, command string) ([]string, error) {
	binary := s.Option(option)
	if binary == "" {
		self, err := os.Executable()
		if err != nil {
			return nil, fmt.Errorf("find the plugin's own binary: %w", err)
		}
		return []string{self, command}, nil
	}
	if s.OnNodeHost && filepath.Base(binary) == binary {
		found, err := exec.LookPath(binary)
		if err != nil {
			return nil, fmt.Errorf("%s.%s: %s not found on PATH: install it, or give its path", store, option, binary)
		}
		binary = found
	}
	info, err := os.Stat(binary)
	if err == nil && (info.IsDir() || info.Mode()&0o111 == 0) {
		err = fmt.Errorf("%s is not an executable file", binary)
	}
	if err != nil {
		return nil, fmt.Errorf("%s.%s: %w: give the path of the %s server binary, or omit the option", store, option, err, store)
	}
	return []string{binary}, nil
}

// Installed returns the path of a server that the user must install. The argument `option`
// names an option of type [Program]. If that option is set, the path is its value.
// Otherwise it is the first entry of `programs` that is on PATH. If no program is found,
// the error includes the advice in `todo`, such as "install one". Call Installed in
// Guarantees too.
func (s Setup) Installed(store, option, todo string, programs ...string) (string, error) {
	if s.Option(option) != "" {
		command, err := s.Server(store, option, "")
		if err != nil {
			return "", err
		}
		return command[0], nil
	}
	for _, program := range programs {
		if found, err := exec.LookPath(program); err == nil {
			return found, nil
		}
	}
	return "", fmt.Errorf("%s not found on PATH: %s, or set its path with the option %s.%s", strings.Join(programs, " or "), todo, store, option)
}
