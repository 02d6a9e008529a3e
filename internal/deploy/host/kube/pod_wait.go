package kube

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host/agent"
)

// pod holds the fields of a Pod object that this package uses.
type pod struct {
	Metadata struct {
		Name        string            `json:"name"`
		Annotations map[string]string `json:"annotations"`
		Deleted     string            `json:"deletionTimestamp"`
	} `json:"metadata"`
	Spec struct {
		Node string `json:"nodeName"`
	} `json:"spec"`
	Status struct {
		Phase      string `json:"phase"`
		Reason     string `json:"reason"`
		Message    string `json:"message"`
		Conditions []struct {
			Type    string `json:"type"`
			Status  string `json:"status"`
			Message string `json:"message"`
		} `json:"conditions"`
		Containers []struct {
			Name  string `json:"name"`
			State struct {
				Waiting    *state `json:"waiting"`
				Running    *state `json:"running"`
				Terminated *state `json:"terminated"`
			} `json:"state"`
		} `json:"containerStatuses"`
	} `json:"status"`
}

type state struct {
	Reason   string `json:"reason"`
	Message  string `json:"message"`
	ExitCode int    `json:"exitCode"`
}

// hopeless lists the container waiting reasons that are not transient.
var hopeless = []string{"ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull", "CreateContainerConfigError", "CreateContainerError", "RunContainerError"}

// runs reports whether the agent is running. If it is not, the result `waits` explains a
// temporary delay, or `err` explains a permanent failure.
func (p *pod) runs() (runs bool, waits string, err error) {
	if why := p.ended(); why != "" {
		return false, "", errors.New(why)
	}
	for _, c := range p.Status.Containers {
		waiting := c.State.Waiting
		switch {
		case c.Name == "agent" && c.State.Running != nil:
			return true, "", nil
		case waiting != nil && slices.Contains(hopeless, waiting.Reason):
			return false, "", errors.New(waiting.String())
		case waiting != nil:
			waits = waiting.String()
		}
	}
	for _, c := range p.Status.Conditions {
		if c.Type == "PodScheduled" && c.Status == "False" {
			why, _, _ := strings.Cut(c.Message, ". ") // the rest of the message is about preemption
			waits = "it cannot be scheduled: " + why
		}
	}
	return false, cmp.Or(waits, "it has not been started"), nil
}

// ended returns why a pod has ended or is terminating, or "" if it is alive.
func (p *pod) ended() string {
	if p.Metadata.Deleted != "" {
		return "the pod was deleted"
	}
	for _, c := range p.Status.Containers {
		if s := c.State.Terminated; c.Name == "agent" && s != nil {
			return fmt.Sprintf("its agent exited with status %d: %s", s.ExitCode, s)
		}
	}
	switch {
	case p.Status.Reason != "" && p.Status.Phase == "Failed": // for example, evicted
		return strings.TrimSuffix(p.Status.Reason+": "+p.Status.Message, ": ")
	case p.Status.Phase == "Failed" || p.Status.Phase == "Succeeded":
		return "the pod has terminated"
	}
	return ""
}

func (s *state) String() string {
	if strings.Contains(s.Message, `exec: "/bin/sh"`) {
		return "the image has no /bin/sh, which benchctl-agent needs: use an image such as debian:stable-slim"
	}
	message := lastLine(s.Message) // of a failed container, this is the end of its log
	if strings.HasPrefix(message, agent.Listening) {
		message = ""
	}
	return strings.TrimSuffix(cmp.Or(s.Reason, "no reason")+": "+message, ": ")
}

// await waits until all pods of the Job run, and returns them in index order.
func (j *job) await(ctx context.Context, pods int, timeout time.Duration) ([]*pod, error) {
	late := fmt.Errorf("timed out after %v", timeout)
	waiting, cancel := context.WithTimeoutCause(ctx, timeout, late)
	defer cancel()
	running := make([]*pod, pods)
	waits := map[string]string{}
	err := j.watch(waiting, func(p *pod) (done bool, err error) {
		runs, why, err := p.runs()
		if err != nil {
			return false, fmt.Errorf("pod %s did not start: %w", p.Metadata.Name, err)
		}
		waits[p.Metadata.Name] = why
		i, err := strconv.Atoi(p.Metadata.Annotations["batch.kubernetes.io/job-completion-index"])
		if runs && err == nil && i < pods {
			running[i] = p
		}
		return !slices.Contains(running, nil), nil
	})
	if !errors.Is(err, late) {
		return running, err
	}
	for name, why := range waits {
		if why != "" {
			return nil, fmt.Errorf("pod %s did not start within %v: %s", name, timeout, why)
		}
	}
	return nil, fmt.Errorf("the Job %s did not get its %d pods within %v: %s", j.name, pods, timeout, j.complaint(ctx))
}

// watch calls the function `changed` with each pod's current state and with every update,
// until that function reports done or fails.
func (j *job) watch(ctx context.Context, changed func(*pod) (done bool, err error)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for {
		cmd := j.command(ctx, "get", "pods", "--selector", "batch.kubernetes.io/job-name="+j.name, "--watch", "-o", "json")
		var complaint strings.Builder
		cmd.Stderr = &complaint
		output, err := cmd.StdoutPipe()
		if err != nil {
			return err
		}
		if err := cmd.Start(); err != nil {
			return err
		}
		done := false
		for from := json.NewDecoder(output); !done && err == nil; {
			var p pod
			if from.Decode(&p) != nil {
				break // the API server closes long watches, so start a new one
			}
			done, err = changed(&p)
		}
		if done || err != nil {
			cancel()
			_ = cmd.Wait() // the call to cancel killed the command
			return err
		}
		if err := cmd.Wait(); ctx.Err() != nil {
			return context.Cause(ctx)
		} else if err != nil {
			return refused(complaint.String(), err)
		}
	}
}

// complaint returns the Job's latest event message, such as an exceeded quota.
func (j *job) complaint(ctx context.Context) string {
	selector := "involvedObject.name=" + j.name + ",reason!=SuccessfulCreate"
	said, err := j.run(ctx, nil, "get", "events", "--field-selector", selector, "-o", `jsonpath={range .items[*]}{"\n"}{.message}{end}`)
	if err != nil {
		return err.Error()
	}
	return cmp.Or(lastLine(string(said)), "Kubernetes reported no reason")
}

// Patience is the default timeout for scheduling the pods and pulling their image. It
// allows a cluster autoscaler a few minutes to add nodes.
const Patience = 5 * time.Minute
