package protocol

import "slices"

// This file names the capabilities of a plugin for the archive.

// CapabilityNames returns a plugin's capabilities as runs archive them, with those that its operations imply.
func CapabilityNames(description Description) []string {
	names := []string{}
	for _, c := range description.Capabilities {
		names = append(names, string(c))
	}
	for _, op := range description.Ops {
		for _, c := range op.Needs() {
			names = append(names, string(c))
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
