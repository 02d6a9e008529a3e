package kube

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"regexp"
	"strings"

	"github.com/benchctl/benchctl/internal/deploy/prereq"
)

// service is a long-running kubectl process. It exits when it is stopped or when benchctl
// dies.
type service struct {
	input io.Closer
	ended chan struct{}
	how   error // valid once ended is closed
}

// attached is a script that runs a command and kills it when stdin is closed.
const attached = `exec 3<&0
"$@" </dev/null & command=$!
{ read -r _ <&3; kill "$command"; } >/dev/null 2>&1 & watch=$!
wait "$command"; status=$?
kill "$watch" 2>/dev/null
exit "$status"`

// serve starts a service and returns the first submatch of pattern in its output, as soon
// as it appears.
func (k *kubectl) serve(ctx context.Context, pattern *regexp.Regexp, args ...string) (*service, string, error) {
	kubectl := k.command(ctx, args...)
	cmd := exec.Command("/bin/sh", append([]string{"-c", attached, "sh"}, kubectl.Args...)...)
	cmd.SysProcAttr = kubectl.SysProcAttr
	var complaint strings.Builder
	cmd.Stderr = &complaint
	input, err := cmd.StdinPipe()
	if err != nil {
		return nil, "", err
	}
	output, err := cmd.StdoutPipe()
	if err != nil {
		return nil, "", err
	}
	if err := cmd.Start(); err != nil {
		return nil, "", prereq.Shell(err)
	}
	s := &service{input: input, ended: make(chan struct{})}
	found := make(chan string, 1)
	go func() {
		defer close(s.ended)
		s.how = errors.New("kubectl exited")
		for lines := bufio.NewScanner(output); lines.Scan(); {
			s.how = fmt.Errorf("the output ended with: %s", lines.Text())
			if part := pattern.FindStringSubmatch(lines.Text()); part != nil && len(found) == 0 {
				found <- part[1]
			}
		}
		if err := cmd.Wait(); err != nil {
			s.how = refused(complaint.String(), err)
		}
	}()
	select {
	case part := <-found:
		return s, part, nil
	case <-ctx.Done():
		s.end()
		return nil, "", context.Cause(ctx)
	case <-s.ended:
		select {
		case part := <-found: // matched just before the exit
			return s, part, nil
		default:
			return nil, "", s.how
		}
	}
}

func (s *service) end() {
	_ = s.input.Close() // the service may have exited
	<-s.ended
}
