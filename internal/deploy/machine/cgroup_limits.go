package machine

import (
	"path/filepath"
	"slices"
	"strings"
)

// CPUQuota returns the cores that this process's cgroups allow it, or 0 if they set no limit.
func CPUQuota() float64 {
	cores, _ := here.limits(0)
	return cores
}

// limits returns the tightest CPU and memory limits of this process's cgroups (v1 and v2)
// and their ancestors. 0 means no limit. A memory limit above the machine's memory is
// ignored.
func (s system) limits(memory int64) (cores float64, bytes int64) {
	for _, dir := range s.groups("cpu") {
		if n, ok := s.quota(dir); ok && (cores == 0 || n < cores) {
			cores = n
		}
	}
	for _, dir := range s.groups("memory") {
		for _, file := range []string{"memory.max", "memory.limit_in_bytes"} {
			n, ok := number(s.read(dir, file))
			isLimit := ok && n > 0 && n < float64(memory)
			if isLimit && (bytes == 0 || int64(n) < bytes) {
				bytes = int64(n)
			}
		}
	}
	return cores, bytes
}

// quota returns a cgroup's CPU quota in cores.
func (s system) quota(dir string) (cores float64, ok bool) {
	quota, period := s.read(dir, "cpu.cfs_quota_us"), s.read(dir, "cpu.cfs_period_us")
	if both := strings.Fields(s.read(dir, "cpu.max")); len(both) == 2 {
		quota, period = both[0], both[1]
	}
	q, ok1 := number(quota)
	p, ok2 := number(period)
	if !ok1 || !ok2 || q <= 0 || p <= 0 {
		return 0, false
	}
	return q / p, true
}

// groups returns the directories of this process's cgroups for a controller, and of their
// visible ancestors.
func (s system) groups(controller string) (dirs []string) {
	mounts := s.mounts()
	for line := range strings.Lines(s.read("proc/self/cgroup")) {
		fields := strings.SplitN(strings.TrimRight(line, "\n"), ":", 3)
		if len(fields) < 3 {
			continue
		}
		unified := fields[1] == "" && fields[0] == "0"
		if !unified && !slices.Contains(strings.Split(fields[1], ","), controller) {
			continue
		}
		i := slices.IndexFunc(mounts, func(m Mount) bool {
			if unified {
				return m.Kind == "cgroup2"
			}
			return m.Kind == "cgroup" && slices.Contains(strings.Split(m.Options, ","), controller)
		})
		if i >= 0 {
			dirs = append(dirs, upTo(mounts[i], fields[2])...)
		}
	}
	return dirs
}

// upTo returns the directories of a cgroup and its ancestors under a mount. If the cgroup
// is outside the mount, as happens across cgroup namespaces, it returns the mount point.
func upTo(m Mount, group string) (dirs []string) {
	below, err := filepath.Rel(m.Root, group)
	if err != nil || !filepath.IsLocal(below) || strings.HasPrefix(m.Root, "/..") {
		below = "."
	}
	for {
		dirs = append(dirs, filepath.Join(m.Point, below))
		if below == "." {
			return dirs
		}
		below = filepath.Dir(below)
	}
}
