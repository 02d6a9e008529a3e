package hardware

import (
	"slices"
	"strings"
)

// MountKey is the selection key that tells disks apart. Unlike other keys, it separates runs only if
// one of them has a value for SeveralMountsKey, which no selection can name.
const (
	MountKey         = "mount"
	SeveralMountsKey = "several-mounts"
)

// JoinMounts combines the mount points of a run's hosts, in any order. It returns "" if one is unknown.
func JoinMounts(points []string) string {
	if slices.Contains(points, "") {
		return ""
	}
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(points))), "|")
}
