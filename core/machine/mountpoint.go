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

// firstMountPoint skips the mounts that others hide, and those of single files, such as a container's /etc/hosts.
func firstMountPoint(mounts []mount, dir string, isDir func(string) bool) string {
	own := mountOf(mounts, dir)
	if KeptInMemory(own.kind) {
		return own.kind
	}
	for _, m := range mounts {
		if m.device == own.device && mountOf(mounts, m.point).device == own.device && isDir(m.point) {
			return m.point
		}
	}
	return own.point
}

// mountOf returns the visible mount that holds a path.
func mountOf(mounts []mount, path string) (nearest mount) {
	for _, m := range mounts {
		below, err := filepath.Rel(m.point, path)
		if err == nil && filepath.IsLocal(below) && len(m.point) >= len(nearest.point) {
			nearest = m
		}
	}
	return nearest
}
