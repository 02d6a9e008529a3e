package kube

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
)

// Agents finds the agent for an image that lacks it.
type Agents interface {
	// Agent returns the binary for an operating system and architecture, as reported by uname.
	Agent(system, machine string) (*host.Program, error)
}

const (
	uploadedAgent = "/tmp/benchctl-agent"
	uploadTimeout = 3 * time.Minute

	// awaitingUpload begins the line that a pod logs if its image lacks the agent.
	awaitingUpload = "waiting for the upload of benchctl-agent for "
	// lacksTool begins the line that a pod logs if it cannot receive the agent.
	lacksTool = "the image has neither benchctl-agent nor "
)

// startScript is a pod's command. It runs the image's agent, or waits for an upload until the
// Job's deadline.
const startScript = `command -v benchctl-agent >/dev/null && exec benchctl-agent "$@"
for tool in uname head sha256sum chmod mv rm sleep; do
	command -v $tool >/dev/null && continue
	echo "` + lacksTool + `$tool: use an image with coreutils or busybox"
	exit 1
done
echo "` + awaitingUpload + `$(uname -sm)"
until [ -e ` + uploadedAgent + ` ]; do sleep 0.2; done
exec ` + uploadedAgent + ` "$@"`

// receiveScript saves its input as the agent. Its arguments are the path, the size and the hash.
const receiveScript = `set -e
fail() { echo "$*" >&2; exit 1; }
head -c "$2" >"$1.part"
[ "$(sha256sum <"$1.part")" = "$3  -" ] || fail "the upload is incomplete or corrupt"
chmod 700 "$1.part"
[ -x "$1.part" ] || fail "the pod's /tmp is mounted noexec: use another volume"
mv "$1.part" "$1"`

var (
	firstLine = regexp.MustCompile(`((?:` + regexp.QuoteMeta(agent.Listening) + `|` + awaitingUpload + `).+)`)
	listens   = regexp.MustCompile(regexp.QuoteMeta(agent.Listening) + `(\w+)`)
)

// startAgent waits until a pod's agent listens, and returns the hash of its key. It uploads the
// agent if the pod asks for that.
func (j *job) startAgent(ctx context.Context, pod string) (key string, err error) {
	line, err := j.awaitLog(ctx, pod, firstLine)
	if err != nil {
		return "", err
	}
	uname, missing := strings.CutPrefix(line, awaitingUpload)
	if !missing {
		return strings.TrimPrefix(line, agent.Listening), nil
	}
	err = j.upload(ctx, pod, uname)
	if err != nil {
		return "", fmt.Errorf("upload benchctl-agent, which the image lacks: %w", err)
	}
	return j.awaitLog(ctx, pod, listens)
}

// awaitLog returns the first submatch of a pattern in a pod's log.
func (j *job) awaitLog(ctx context.Context, pod string, pattern *regexp.Regexp) (string, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, settling, fmt.Errorf("timed out after %v", settling))
	defer cancel()
	log, match, err := j.serve(ctx, pattern, "logs", "--follow", "pod/"+pod, "--container", "agent")
	if err != nil {
		return "", fmt.Errorf("wait for benchctl-agent to log that it is listening: %w", err)
	}
	log.end()
	return match, nil
}

// upload sends the agent to a pod whose `uname -sm` printed the given text.
func (j *job) upload(ctx context.Context, pod, uname string) error {
	if j.agents == nil {
		return errors.New("no agent binary is configured: use an image that has benchctl-agent on its PATH")
	}
	system, machine, _ := strings.Cut(uname, " ")
	program, err := j.agents.Agent(system, machine)
	if err != nil {
		return err
	}
	file, sum, _, err := program.Open()
	if err != nil {
		return err
	}
	defer file.Close()
	binary, err := io.ReadAll(file)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, uploadTimeout, fmt.Errorf("timed out after %v", uploadTimeout))
	defer cancel()
	_, err = j.run(ctx, binary, "exec", "--stdin", "pod/"+pod, "--container", "agent", "--",
		"/bin/sh", "-c", receiveScript, "sh", uploadedAgent, strconv.Itoa(len(binary)), sum)
	return err
}
