package kube

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"time"
)

const (
	port     = 7070               // port on which the agent listens in its pod
	kept     = 10                 // seconds that a finished Job is kept
	longest  = 7 * 24 * time.Hour // Job deadline, unless a patch overrides it
	settling = time.Minute        // timeout for connecting to the agents once all pods run
)

// object is part of a Kubernetes manifest.
type object = map[string]any

// manifest returns a Job whose pods each run an agent. It complies with the "restricted"
// Pod Security Standard.
func manifest(name, image, controller string, pods int) object {
	labels := object{"app.kubernetes.io/name": "benchctl"}
	agent := object{
		"name":    "agent",
		"image":   image,
		"command": []string{"/bin/sh", "-c", startScript, "sh"},
		"args":    []string{"-listen", fmt.Sprintf(":%d", port), "-controller", controller, "-address", "$(POD_IP)", "-programs", "/tmp/programs"},
		"env":     []object{{"name": "POD_IP", "valueFrom": object{"fieldRef": object{"fieldPath": "status.podIP"}}}},
		"securityContext": object{
			"allowPrivilegeEscalation": false,
			"capabilities":             object{"drop": []string{"ALL"}},
		},
		"terminationMessagePolicy": "FallbackToLogsOnError",
		"volumeMounts":             []object{{"name": "data", "mountPath": "/tmp"}},
	}
	return object{
		"apiVersion": "batch/v1",
		"kind":       "Job",
		"metadata":   object{"name": name, "labels": labels},
		"spec": object{
			"completions":             pods,
			"parallelism":             pods,
			"completionMode":          "Indexed",
			"backoffLimitPerIndex":    0, // do not replace a lost pod, and keep the others running
			"ttlSecondsAfterFinished": kept,
			"activeDeadlineSeconds":   int(longest.Seconds()),
			"template": object{
				"metadata": object{"labels": labels},
				"spec": object{
					"restartPolicy":                 "Never",
					"terminationGracePeriodSeconds": 5,
					"automountServiceAccountToken":  false,
					"enableServiceLinks":            false,
					"shareProcessNamespace":         true, // the pod's PID 1 then reaps orphaned processes
					"securityContext": object{
						"runAsNonRoot": true, "runAsUser": 65532, "runAsGroup": 65532, "fsGroup": 65532,
						"seccompProfile": object{"type": "RuntimeDefault"},
					},
					"topologySpreadConstraints": []object{{
						"maxSkew":           1,
						"topologyKey":       "kubernetes.io/hostname",
						"whenUnsatisfiable": "DoNotSchedule",
						"nodeTaintsPolicy":  "Honor",
						"labelSelector":     object{"matchLabels": labels},
					}},
					"containers": []object{agent},
					"volumes":    []object{{"name": "data", "emptyDir": object{}}},
				},
			},
		},
	}
}

// create creates the Job with a short deadline, so that the Job is cleaned up if benchctl
// dies before connecting to the agents. It returns the real deadline, which the caller
// later passes to [job.extend].
func (j *job) create(ctx context.Context, o Options, pods int) (deadline any, err error) {
	text, err := json.Marshal(manifest(j.name, o.Image, j.me.Hash(), pods))
	if err != nil {
		return nil, err
	}
	if o.Patch != "" {
		if _, err := os.Stat(o.Patch); err != nil {
			return nil, err
		}
		if text, err = j.run(ctx, text, "patch", "--local", "-f", "-", "--type", "strategic", "--patch-file", o.Patch, "-o", "json"); err != nil {
			return nil, fmt.Errorf("patch the Job with %s: %w", o.Patch, err)
		}
	}
	var made object
	if err := json.Unmarshal(text, &made); err != nil {
		return nil, fmt.Errorf("parse the patched Job: %w", err)
	}
	spec, is := made["spec"].(object)
	if !is {
		return nil, fmt.Errorf("the patch %s removes the Job's spec", o.Patch)
	}
	deadline = spec["activeDeadlineSeconds"]
	spec["activeDeadlineSeconds"] = int((o.Patience + uploadTimeout + settling).Seconds())
	if text, err = json.Marshal(made); err != nil {
		return nil, err
	}
	_, err = j.run(ctx, text, "create", "-f", "-")
	return deadline, err
}

// extend sets the Job's real deadline once the agents are connected.
func (j *job) extend(ctx context.Context, deadline any) error {
	patch, err := json.Marshal(object{"spec": object{"activeDeadlineSeconds": deadline}})
	if err != nil {
		return err
	}
	_, err = j.run(ctx, nil, "patch", "job", j.name, "--type", "merge", "--patch", string(patch))
	return err
}

// remove deletes the Job and its pods.
func (j *job) remove() error {
	ctx, cancel := context.WithTimeout(context.Background(), settling)
	defer cancel()
	_, err := j.run(ctx, nil, "delete", "job", j.name, "--ignore-not-found", "--wait=false")
	if err != nil {
		return fmt.Errorf("remove the Job %s: %w", j.name, err)
	}
	return nil
}
