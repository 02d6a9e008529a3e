package kube

import "github.com/benchctl/benchctl/core/host"

// Unwrap returns the pod's agent, for host.AsSurveyor.
func (m *member) Unwrap() host.Host { return m.Host }
