//go:build !linux

package machine

import psutil "github.com/shirou/gopsutil/v4/process"

// Processes samples the resource usage of local processes.
type Processes struct{}

// NewProcesses returns a view of this machine's processes.
func NewProcesses() *Processes { return &Processes{} }

// Usage returns the usage of each root process and its living descendants, by process ID.
// Roots that have exited are omitted.
func (*Processes) Usage(roots ...int) map[int]Usage {
	usages := map[int]Usage{}
	for _, root := range roots {
		var u Usage
		if p, err := psutil.NewProcess(int32(root)); err == nil && u.add(p) {
			usages[root] = u
		}
	}
	return usages
}

// add adds the usage of a process and its children. It returns false if the process has
// exited.
func (u *Usage) add(p *psutil.Process) bool {
	times, err := p.Times()
	if err != nil {
		return false
	}
	u.CPUSeconds += times.User + times.System
	if memory, err := p.MemoryInfo(); err == nil {
		u.RSSBytes += int64(memory.RSS)
	}
	children, _ := p.Children() // on error, assume no children
	for _, child := range children {
		u.add(child)
	}
	return true
}
