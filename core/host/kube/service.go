package kube

import (
	"bufio"
	"context"
	"errors"
	"io"
	"os/exec"
	"regexp"
	"strings"

	"github.com/benchctl/benchctl/internal/prereq"
)

// service is a kubectl that goes on until it is ended, or this process is killed.
type service struct {
	input io.Closer
	ended chan struct{}
	how   error // once it has ended
}

// attached executes a command that is ended when the standard input ends.
const attached = `exec 3<&0
"$@" </dev/null & command=$!
{ read -r _ <&3; kill "$command"; } >/dev/null 2>&1 & watch=$!
wait "$command"; status=$?
kill "$watch" 2>/dev/null
exit "$status"`

// serve starts a service, and returns the part of its output that a pattern encloses, as
// soon as that comes.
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
		for lines := bufio.NewScanner(output); lines.Scan(); {
			if part := pattern.FindStringSubmatch(lines.Text()); part != nil && len(found) == 0 {
				found <- part[1]
			}
		}
		s.how = errors.New("it has ended")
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
		case part := <-found: // which came just before the end
			return s, part, nil
		default:
			return nil, "", s.how
		}
	}
}

func (s *service) end() {
	_ = s.input.Close() // it may have ended
	<-s.ended
}
