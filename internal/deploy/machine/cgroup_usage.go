package machine

import "strings"

// groupsRoot is the root of the cgroup v2 hierarchy. With cgroup v1 it has one directory
// per controller.
const groupsRoot = "sys/fs/cgroup"

// GroupUsage returns the resource usage of a cgroup and its descendants. ok is false if
// the cgroup does not exist.
func GroupUsage(path string) (u Usage, ok bool) { return here.groupUsage(path) }

func (s system) groupUsage(path string) (u Usage, ok bool) {
	read := func(file string, directories ...string) (text string) {
		for _, directory := range directories {
			text = s.read(groupsRoot, directory, path, file)
			if text != "" {
				break
			}
		}
		return text
	}
	if us, ok := entry(read("cpu.stat", "", "unified"), "usage_usec"); ok {
		u.CPUSeconds = us / 1e6
	} else if ns, ok := number(read("cpuacct.usage", "cpuacct")); ok {
		u.CPUSeconds = ns / 1e9
	} else {
		return u, false
	}
	memory := read("memory.stat", "", "memory")
	for _, name := range []string{"anon", "file_mapped", "total_rss", "total_mapped_file"} {
		bytes, _ := entry(memory, name) // each entry exists in only one cgroup version, so ignore missing ones
		u.RSSBytes += int64(bytes)
	}
	traffic, written := read("io.stat", ""), int64(0)
	if traffic == "" {
		traffic = read("blkio.throttle.io_service_bytes_recursive", "blkio")
		traffic = strings.NewReplacer("Read ", "rbytes=", "Write ", "wbytes=").Replace(traffic)
	}
	for field := range strings.FieldsSeq(traffic) {
		if text, is := strings.CutPrefix(field, "rbytes="); is {
			bytes, _ := number(text)
			u.ReadBytes += int64(bytes)
		} else if text, is := strings.CutPrefix(field, "wbytes="); is {
			bytes, _ := number(text)
			written += int64(bytes)
		}
	}
	if traffic != "" {
		u.WrittenBytes = &written
	}
	return u, true
}
