package machine

import (
	"os"
	"path/filepath"
)

// MountPoint identifies the disk that holds dir, or returns "" if it is unknown. Bind mounts and subvolumes of one
// filesystem all give its first mount point. A filesystem in memory is no disk, so it gives its type, such as tmpfs.
func MountPoint(dir string) string {
	dir, err := filepath.Abs(dir)
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	if err != nil {
		return ""
	}
	return firstMountPoint(here.mounts(), dir, func(point string) bool {
		info, err := os.Stat(point)
		return err == nil && info.IsDir()
	})
}

// firstMountPoint returns the first mount point of dir's device. It skips the mounts that others hide,
// and those of single files, such as a container's /etc/hosts.
func firstMountPoint(mounts []Mount, dir string, isDir func(string) bool) string {
	own := mountOf(mounts, dir)
	if KeptInMemory(own.Kind) {
		return own.Kind
	}
	for _, m := range mounts {
		if m.Device == own.Device && mountOf(mounts, m.Point).Device == own.Device && isDir(m.Point) {
			return m.Point
		}
	}
	return own.Point
}

// mountOf returns the visible mount that holds a path.
func mountOf(mounts []Mount, path string) (nearest Mount) {
	for _, m := range mounts {
		below, err := filepath.Rel(m.Point, path)
		if err == nil && filepath.IsLocal(below) && len(m.Point) >= len(nearest.Point) {
			nearest = m
		}
	}
	return nearest
}
