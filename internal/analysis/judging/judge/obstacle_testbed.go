package judge

import (
	"fmt"

	"github.com/benchctl/benchctl/internal/model/metric"
)

// SharedCores describes saturated cores that the nodes did not have to themselves. `waiting` is the
// fraction of the time in which some task waited for a core, or 0 if that is unknown.
func SharedCores(busy, waiting float64) Obstacle {
	reason := fmt.Sprintf("the test bed was the limit: the cores that the nodes share were %.0f %% busy", 100*min(busy, 1))
	if waiting > 0 {
		reason += fmt.Sprintf(", and tasks waited for them %.0f %% of the time", 100*min(waiting, 1))
	}
	return Obstacle{
		Reason: reason,
		Remedy: "use a machine with more cores, or give each node cores or a host of its own",
	}
}

// TooFewThreads describes an open loop whose operations queued in the load generator. The rate needs
// `concurrency` operations in flight at a service time, which is in nanoseconds.
func TooFewThreads(threads int, concurrency, service float64) Obstacle {
	return Obstacle{
		Reason: fmt.Sprintf("operations waited for a free thread: at a service time of %s, the rate keeps %.1f threads busy, and the load has %d",
			metric.Nanoseconds.Format(service), concurrency, threads),
		Remedy: "use so many threads that each is idle most of the time; if the service time grows with them, the store is the limit",
	}
}

// DataInMemory describes a sync time that no disk has produced.
func DataInMemory() Obstacle {
	return Obstacle{
		Reason: "the nodes' data was in memory, so their sync times describe no disk",
		Remedy: "put the data directory on the kind of disk that production uses",
	}
}

// PerThreadArrivals describes a plugin whose operations queued although threads were idle.
func PerThreadArrivals() Obstacle {
	return Obstacle{
		Reason: "operations waited for their own thread while others were idle, because the plugin predates `threads: auto`",
		Remedy: "rebuild the plugin with the current SDK",
	}
}

// SlowRealDisk describes emulated syncs that took longer than requested. Both times are in nanoseconds.
func SlowRealDisk(took, requested float64) Obstacle {
	return Obstacle{
		Reason: fmt.Sprintf("the real disk was slower than the emulated one: a sync took %s on average instead of %s",
			metric.Nanoseconds.Format(took), metric.Nanoseconds.Format(requested)),
		Remedy: "put the data directory in memory or on a faster disk",
	}
}

// SaturatedHost describes a host whose cores limited a load generator, or nodes that competed for them.
func SaturatedHost(host string, busy float64) Obstacle {
	return Obstacle{
		Reason: fmt.Sprintf("the test bed was the limit: the cores of host %s were %.0f %% busy", host, 100*min(busy, 1)),
		Remedy: "give each node and the load an otherwise idle host, or use hosts with more cores",
	}
}

// UnknownHostUsage describes a host that may have been saturated.
func UnknownHostUsage(host string) Obstacle {
	return Obstacle{
		Reason: "the CPU usage of host " + host + " is unknown, so the test bed may have been the limit",
		Remedy: "repeat the experiment, with a host for each node and one for the load",
	}
}

// RemedyForDistance is the remedy of [DistantLoad].
const RemedyForDistance = "generate the load on a host near the nodes"

// DistantLoad describes a miss that the round trip to the nodes explains. That time is in nanoseconds.
func DistantLoad(roundTrip float64) Obstacle {
	return Obstacle{
		Reason: "the load was too far away: a round trip to the nearest node took " + metric.Nanoseconds.Format(roundTrip),
		Remedy: RemedyForDistance,
	}
}

// UnknownDistance describes a load generator that may have been far from the nodes.
func UnknownDistance() Obstacle {
	return Obstacle{
		Reason: "the round trip from the load to the nodes could not be measured, and may explain the miss",
		Remedy: "let the load's host reach the whole port range of the nodes, and repeat the experiment",
	}
}

// ChangedHosts describes runs that cannot be judged together.
func ChangedHosts() Obstacle {
	return Obstacle{
		Reason: "the hardware of the hosts changed between its runs",
		Remedy: "start a new experiment on the present hosts",
	}
}

// OtherMethod describes sides that benchctl measured differently.
func OtherMethod(change string) Obstacle {
	return Obstacle{"the conditions changed: " + change, "measure both sides with the same benchctl and plugins, preferably in one experiment"}
}
