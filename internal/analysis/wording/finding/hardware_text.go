package finding

import (
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Axes says which of the emulated latencies vary.
type Axes struct {
	Disk, Network bool
	InMemory      bool // there is no real disk under the emulated one
}

// Name names one condition, as in "on this disk" or "with emulated 3 ms fsyncs".
func (a Axes) Name(l hardware.Latencies) string {
	switch {
	case a.isNative(l) && a.Disk && a.InMemory:
		return inMemory
	case a.isNative(l):
		return "on " + a.Label(l)
	case !a.Network:
		return "with emulated " + a.Label(l) + storageNoun(l)
	case !a.Disk:
		return "with emulated " + a.Label(l) + " round trips"
	}
	return "with emulated " + a.Label(l)
}

// storageNoun follows a latency. Only the model of a disk is called a disk.
func storageNoun(l hardware.Latencies) string {
	if l.Disk > 0 {
		return " disks"
	}
	return " fsyncs"
}

// nameNative names the condition without added latencies.
func (a Axes) nameNative() string {
	switch {
	case !a.Disk:
		return "this network"
	case a.InMemory:
		return inMemory
	case a.Network:
		return "this machine"
	}
	return "this disk"
}

// isNative reports whether none of the varying latencies is added.
func (a Axes) isNative(l hardware.Latencies) bool {
	return (!a.Disk || l.Storage() == 0) && (!a.Network || l.Distance == 0)
}

// Label names a condition on the axis of a chart.
func (a Axes) Label(l hardware.Latencies) string {
	switch {
	case a.isNative(l):
		return a.nameNative()
	case !a.Network:
		return format.ExactDuration(l.Storage())
	case !a.Disk:
		return format.ExactDuration(l.Distance)
	}
	storage := format.If(l.Storage() > 0, format.ExactDuration(l.Storage())+storageNoun(l))
	distance := format.If(l.Distance > 0, format.ExactDuration(l.Distance)+" round trips")
	return join(" + ", storage, distance)
}
