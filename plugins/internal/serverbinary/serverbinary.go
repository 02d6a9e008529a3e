// Package serverbinary describes the programs that a driver.ServerFinder has looked for.
package serverbinary

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

var (
	// version matches a dotted version, or a quoted major version such as Java's "21+35".
	version = regexp.MustCompile(`[0-9]+(\.[0-9]+)+(_[0-9]+|-(alpha|beta|rc)[0-9.]*)?|"[0-9]+[+"-]`)
	// loaderFailure matches the dynamic loader's complaints about a missing or old library.
	loaderFailure = regexp.MustCompile(`.*(error while loading shared libraries|version .* not found).*`)
)

// Describe describes the result of a search, which is a path or an error. It runs the program
// with versionArgument, which must make it print its version and exit.
func Describe(ctx context.Context, name, versionArgument, path string, notFound error) driver.InstalledServer {
	if notFound != nil {
		return driver.InstalledServer{Name: name, Missing: notFound.Error()}
	}
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	command := exec.CommandContext(ctx, path, versionArgument)
	command.WaitDelay = time.Second // a child process may keep the output pipe open
	printed, err := command.CombinedOutput()
	server := driver.InstalledServer{Name: name, Path: path}
	const broken = "%s does not start (%s): install a build for this host"
	switch {
	case err == nil, errors.Is(err, exec.ErrWaitDelay):
		server.Version = strings.Trim(string(version.Find(printed)), `"+-`)
	case command.Process == nil:
		server.Missing = fmt.Sprintf(broken, path, err)
	case loaderFailure.Match(printed):
		server.Missing = fmt.Sprintf(broken, path, loaderFailure.Find(printed))
	}
	return server
}

// NeededHere reports whether Guarantees must find the servers on this machine. A load generator calls
// Guarantees too, and needs no server if the node hosts have found theirs.
func NeededHere(setup driver.Setup) bool { return !setup.External && len(setup.Servers) == 0 }

// Output runs a program with one argument, and returns its standard output.
func Output(ctx context.Context, path, argument string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	command := exec.CommandContext(ctx, path, argument)
	command.WaitDelay = time.Second // a child process may keep the output pipe open
	printed, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w", path, argument, err)
	}
	return string(printed), nil
}
