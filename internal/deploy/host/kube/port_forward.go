package kube

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"
)

// stream is a connection to a pod's agent through the Kubernetes API server.
type stream struct {
	io.ReadWriteCloser
	forward *service
	job     *job
	pod     string
}

var forwards = regexp.MustCompile(`^Forwarding from (127\.0\.0\.1:\d+) `)

// dial connects to a pod's agent. It trusts only the key hash that appears in the pod's
// log.
func (j *job) dial(ctx context.Context, pod string) (*stream, error) {
	key, err := j.startAgent(ctx, pod)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, settling, fmt.Errorf("timed out after %v", settling))
	defer cancel()
	forward, address, err := j.serve(ctx, forwards, "port-forward", "--address", "127.0.0.1", "pod/"+pod, fmt.Sprintf(":%d", port))
	if err != nil {
		return nil, fmt.Errorf("forward the agent's port: %w", err)
	}
	dialer := tls.Dialer{Config: j.me.Only(key)}
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		forward.end()
		return nil, fmt.Errorf("connect to the agent: %w", err)
	}
	return &stream{conn, forward, j, pod}, nil
}

func (s *stream) Close() error {
	err := s.ReadWriteCloser.Close()
	s.forward.end()
	return err
}

// askWithin is the timeout for fetching a pod's status.
const askWithin = 5 * time.Second

// Reason returns why the connection ended, based on the pod's status.
func (s *stream) Reason() string {
	ctx, cancel := context.WithTimeoutCause(context.Background(), askWithin, errors.New("the Kubernetes API did not respond"))
	defer cancel()
	said, err := s.job.run(ctx, nil, "get", "pod", s.pod, "--ignore-not-found", "-o", "json")
	if err != nil {
		return err.Error()
	}
	if strings.TrimSpace(string(said)) == "" {
		return "the pod was deleted"
	}
	var p pod
	if err := json.Unmarshal(said, &p); err != nil {
		return err.Error()
	}
	if why := p.ended(); why != "" {
		return why
	}
	return "the connection was lost, but the pod is still running"
}
