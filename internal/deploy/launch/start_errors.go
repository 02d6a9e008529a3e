package launch

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"syscall"

	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

var otherVersion = regexp.MustCompile(`(?i)incompatible (?:core )?API version with plugin\. Plugin version: (\d+)`)

// explain turns go-plugin's start error into a one-sentence message.
func (p *Plugin) explain(err error) error {
	path := p.Path()
	if match := otherVersion.FindStringSubmatch(err.Error()); match != nil {
		version, _ := strconv.Atoi(match[1])
		if version > protocol.Version {
			return client.Failf(err, "plugin %s speaks protocol %d, this benchctl speaks %d: upgrade benchctl", path, version, protocol.Version)
		}
		return client.Failf(err, "plugin %s speaks protocol %d, this benchctl speaks %d: rebuild the plugin with the current core/driver",
			path, version, protocol.Version)
	}
	if missing := p.explainLibraries(err); missing != nil {
		return missing
	}
	switch cause := prereq.Cause(err); {
	case cause != nil:
		return client.Failf(err, "plugin %s cannot be started: %v", path, cause)
	case errors.Is(err, syscall.ETXTBSY):
		return client.Failf(err, "plugin %s is being written: try again when the file is complete", path)
	case errors.Is(err, os.ErrPermission):
		return client.Failf(err, "no permission to execute plugin %s: %v", path, err)
	case strings.Contains(err.Error(), "exec format error"):
		return client.Failf(err, "%s is not an executable for this platform: build the plugin with `go build`", path)
	case p.process.pid() == 0: // the process never started
		return client.Failf(err, "plugin %s cannot be started: %v", path, err)
	case strings.HasPrefix(firstLine(p.stderr.String()), protocol.CannotServe):
		return client.Failf(err, "plugin %s %s", path, firstLine(p.stderr.String()))
	case p.trace.summary(p.name) != "":
		return client.Failf(err, "plugin %s crashed at startup%s", path, p.lastOutput())
	case strings.Contains(err.Error(), "timeout while waiting"):
		return client.Failf(err, "%s printed no plugin handshake within %v%s: "+
			"either it is not a benchctl plugin (main must call plugin.Serve), or this machine is too busy to start it", path, p.within, p.said(err))
	}
	return client.Failf(err, "%s did not complete the plugin handshake%s: "+
		"either it is not a benchctl plugin (main must call plugin.Serve), or it failed to start", path, p.said(err))
}

// said returns text for the error message about a failed handshake: the first output of
// the process, or else its exit status.
func (p *Plugin) said(err error) string {
	if line := firstLine(p.stderr.String()); line != "" {
		return fmt.Sprintf(" (it printed: %q)", line)
	}
	if _, rest, ok := strings.Cut(err.Error(), "Unrecognized remote plugin message: "); ok {
		if line := firstLine(rest); line != "" && !strings.HasPrefix(rest, "\n") {
			return fmt.Sprintf(" (it printed: %q)", line)
		}
		return fmt.Sprintf(" (%s)", p.process.how())
	}
	if !strings.Contains(err.Error(), "timeout while waiting") {
		return fmt.Sprintf(" (%v)", err)
	}
	return ""
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return strings.TrimSpace(line)
}
