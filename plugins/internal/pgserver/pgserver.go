// Package pgserver runs an installed PostgreSQL server as a process of a node. The plugin's own binary
// prepares the data directory, and cleans up after the server: see [Commands].
package pgserver

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"

	"github.com/benchctl/benchctl/core/driver"
)

const (
	// User is for driver.Node.User, because PostgreSQL refuses to run as root.
	User = "postgres"
	// Data is the data directory, relative to the node's directory.
	Data = "postgres"
	// Installations is where Debian installs PostgreSQL, with one directory for each major version. These are not on PATH.
	Installations = "/usr/lib/postgresql"

	// passwordVariable is read by PostgreSQL's clients, which include a standby.
	passwordVariable = "PGPASSWORD"
	commandRun       = "postgres"
	commandRelease   = "release-postgres"
)

// Find returns the server to deploy. `option` is the store's option that names it.
func Find(setup driver.Setup, store, option string) (string, error) {
	found, err := setup.Installed(store, option, "install the package postgresql", "postgres")
	if err == nil || setup.Option(option) != "" {
		return found, err
	}
	versions, _ := os.ReadDir(Installations) // without the directory, err applies
	newest := 0
	for _, entry := range versions {
		major, _ := strconv.Atoi(entry.Name()) // 0 for other names
		path, lookErr := exec.LookPath(filepath.Join(Installations, entry.Name(), "bin", "postgres"))
		if lookErr == nil && major > newest {
			found, newest = path, major
			err = nil
		}
	}
	return found, err
}

// Server describes one server, which accepts only password logins over TCP.
type Server struct {
	Binary         string
	Role, Password string // of the superuser
	Address        string // host:port
	LogDir         string // holds the write-ahead log, unless it is empty
	// Primary is the address of the server that a standby copies, and Slot names its replication slot there.
	Primary, Slot string
	ConfigFile    string   // relative to the node's directory; empty means the one that initdb writes
	Arguments     []string // of the server

	dir string // see workingDirectory
}

// Process returns the process that runs the server.
func (s Server) Process() (p driver.Process, err error) {
	self, err := os.Executable()
	if err != nil {
		return p, fmt.Errorf("find the plugin's own binary: %w", err)
	}
	p.Name = commandRun
	p.Env = []string{passwordVariable + "=" + s.Password}
	p.Command = []string{
		self, commandRun, "-role", s.Role, "-address", s.Address, "-log-dir", s.LogDir, "-primary", s.Primary, "-slot", s.Slot,
		"-config-file", s.ConfigFile, s.Binary,
	}
	p.Command = append(p.Command, s.Arguments...)
	// The probe is a startup message. A server asks for the password only once it accepts connections.
	// It consists of its length in four bytes, the protocol version 3.0, and the name of the user.
	parameters := "\x00\x03\x00\x00user\x00" + s.Role + "\x00\x00"
	p.Ready = driver.Probe{Address: s.Address, Send: fmt.Sprintf("\x00\x00\x00%c%s", 4+len(parameters), parameters), Expect: "SCRAM-SHA-256"}
	p.Finally = []string{self, commandRelease}
	return p, nil
}

// Commands returns the subcommands that the plugin must have as a driver.Commander.
func Commands() []driver.Command {
	return []driver.Command{{Name: commandRun, Run: run}, {Name: commandRelease, Run: releaseSegments}}
}
