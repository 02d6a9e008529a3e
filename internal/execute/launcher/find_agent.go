package launcher

import (
	"fmt"
	"regexp"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
)

const agentBinary = "benchctl-agent"

// Agent finds the agent for an operating system and architecture, as reported by uname.
func (r Reacher) Agent(system, machine string) (*host.Program, error) {
	target := prereq.PlatformFromUname(system, machine)
	name := prereq.PlatformFileName(agentBinary, target)
	path := r.Search.Program(name)
	if path == "" {
		return nil, prereq.BuildNotFound(agentBinary, target)
	}
	return &host.Program{Name: name, Path: path}, nil
}

// loaderMissing matches what shells print for a program whose dynamic loader does not exist.
var loaderMissing = regexp.MustCompile(`/` + agentBinary + `\S*: (not found|No such file|cannot execute: required file)`)

// explainAgent adds the remedy to the error of an agent whose libraries the host lacks. Such an
// agent comes from a plain `go build` or `go install`.
func explainAgent(err error) error {
	if prereq.MissingLibrary(err.Error()) == "" && !loaderMissing.MatchString(err.Error()) {
		return err
	}
	// The host is not lost, so the cause is not wrapped: reconnecting would not help.
	return fmt.Errorf("%s needs a library that the host lacks (%s): %s", agentBinary, err.Error(), prereq.StaticRemedy)
}
