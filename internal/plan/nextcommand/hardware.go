package nextcommand

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

var budgetFlag = flagPattern("--budget")

// OnSlowerDisks returns a command line that runs the same experiment on this disk and on emulated
// cloud disks, or "" if the command cannot do that. Each disk gets the command's budget.
func OnSlowerDisks(command string) string {
	const disks = 3
	for _, value := range flagValues(budgetFlag, command) {
		budget, err := time.ParseDuration(value)
		if err == nil {
			command = WithBudget(command, disks*budget)
		}
	}
	return withFlag(withoutFlags(command, "hardware", "disk", "fsync"), "--disk 0s,1ms,3ms")
}

// WithNodeCores is like [OnSlowerDisks], but pins each node to n cores.
func WithNodeCores(command string, n int) string {
	return withFlag(command, "--node-cores "+strconv.Itoa(n))
}

func withFlag(command, flag string) string {
	words := wordsOf(command)
	other := func(w string) bool { return w == "--" || w == "suite" || strings.HasPrefix(w, "--resume") }
	if !slices.Contains(words, "run") || slices.ContainsFunc(words, other) {
		return ""
	}
	return command + " " + flag
}

// Resembling returns a command line that emulates a disk and a round-trip time, which may be 0.
func Resembling(stores []string, nodes int, disk, roundTrip time.Duration) string {
	command := fmt.Sprintf("benchctl run --store %s --nodes %d --disk %s", strings.Join(stores, ","), nodes, twoDigits(disk))
	if slices.Contains(stores, "raftembed") {
		command += " --option raftembed.placement=processes"
	}
	if roundTrip > 0 {
		command += " --distance " + twoDigits(roundTrip)
	}
	return command
}

func twoDigits(d time.Duration) string {
	unit := time.Duration(1)
	for d/unit >= 100 {
		unit *= 10
	}
	return strings.Replace(d.Round(unit).String(), "µ", "u", 1)
}

// FormerHardwareNote says how to repeat runs whose named hardware meant a fixed delay.
const FormerHardwareNote = "Some of these runs are from a release in which `--hardware` set `--fsync`. " +
	"It now sets `--disk`, so give `--fsync` and `--distance` to repeat them."

// HardwareFlag is part of every command that names its hardware.
const HardwareFlag = " --hardware"

// NamesHardware reports whether a command chooses named hardware.
func NamesHardware(command string) bool { return strings.Contains(command, HardwareFlag) }
