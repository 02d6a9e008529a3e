package machine

import (
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// tick is the unit of the CPU times in /proc.
const tick = 0.01 // seconds

// Activity is a snapshot of a machine's cumulative CPU counters, in CPU seconds unless
// stated otherwise. Remote hosts report it too.
type Activity struct {
	At         time.Duration `json:"at_ns"` // relative to an arbitrary origin
	Processors int           `json:"processors"`
	All        float64       `json:"all"`    // total accounted for by the kernel
	Unused     float64       `json:"unused"` // idle time, and interrupts, which belong to no process
	Stolen     float64       `json:"stolen"`
	Own        float64       `json:"own"` // used by the calling process and its descendants
	// Kernel holds the CPU time of each kernel thread by process ID. A single total would
	// drop whenever a thread exits, because the time of exited threads is not recorded
	// anywhere.
	Kernel    map[int]float64 `json:"kernel"`
	Throttled time.Duration   `json:"throttled_ns"`
	Pressure  time.Duration   `json:"pressure_ns"`
}

var began = time.Now()

// Look returns the machine's current Activity. The CPU time of this process, its
// descendants and the given cgroups counts towards [Activity.Own].
func Look(groups ...string) Activity {
	a := here.activity(os.Getpid(), time.Since(began))
	for _, group := range groups {
		used, _ := GroupUsage(group)
		a.Own += used.CPUSeconds
	}
	return a
}

// Until returns the host interference between the snapshots `a` and `b`: background load,
// CPU steal, throttling and pressure. It returns nil if the system does not provide the
// data.
func (a Activity) Until(b Activity) *record.Surroundings {
	capacity := (b.At - a.At).Seconds() * float64(a.Processors)
	// Sandboxes that fake /proc/stat do not advance its counters.
	if a.Processors == 0 || a.Processors != b.Processors || b.All-a.All < capacity/2 {
		return nil
	}
	// Idle time is exact to the microsecond but busy time is sampled by ticks, so derive
	// busy time from idle time.
	// The counters of I/O wait and CPU steal can decrease, which must not count as load.
	stolen := max(b.Stolen-a.Stolen, 0)
	used := capacity - max(b.Unused-a.Unused, 0) - stolen
	for id, threads := range b.Kernel {
		used -= max(threads-a.Kernel[id], 0)
	}
	return &record.Surroundings{
		ForeignCPUSeconds: max(used-max(b.Own-a.Own, 0), 0),
		StolenCPUSeconds:  stolen,
		Throttled:         b.Throttled - a.Throttled,
		Pressure:          b.Pressure - a.Pressure,
	}
}

func (s system) activity(self int, at time.Duration) Activity {
	a := Activity{At: at}
	s.addCPUs(&a)
	s.addProcesses(&a, self)
	for _, dir := range s.groups("cpu") {
		text := s.read(dir, "cpu.stat")
		if us, ok := entry(text, "throttled_usec"); ok {
			a.Throttled += time.Duration(us * float64(time.Microsecond))
		} else if ns, ok := entry(text, "throttled_time"); ok {
			a.Throttled += time.Duration(ns)
		}
	}
	for line := range strings.Lines(s.read("proc/pressure/cpu")) {
		if _, total, ok := strings.Cut(line, "total="); ok && strings.HasPrefix(line, "some ") {
			us, _ := number(total)
			a.Pressure = time.Duration(us * float64(time.Microsecond))
		}
	}
	return a
}

// addCPUs adds the counters of the CPUs that this process may run on.
func (s system) addCPUs(a *Activity) {
	allowed := s.allowed()
	for line := range strings.Lines(s.read("proc/stat")) {
		fields := strings.Fields(line)
		if len(fields) < 9 {
			continue
		}
		n, numbered := strings.CutPrefix(fields[0], "cpu")
		id, err := strconv.Atoi(n)
		if !numbered || err != nil || !allowed(id) {
			continue
		}
		var times [8]float64 // user, nice, system, idle, iowait, irq, softirq, steal
		for i := range times {
			times[i], _ = number(fields[1+i])
			times[i] *= tick
			a.All += times[i]
		}
		a.Processors++
		a.Unused += times[3] + times[4] + times[5] + times[6]
		a.Stolen += times[7]
	}
}

// allowed returns a function that reports whether this process may run on a CPU.
func (s system) allowed() func(id int) bool {
	_, list, found := strings.Cut(s.read("proc/self/status"), "\nCpus_allowed_list:")
	if !found {
		return func(int) bool { return true }
	}
	list, _, _ = strings.Cut(list, "\n")
	return func(id int) bool {
		for part := range strings.SplitSeq(strings.TrimSpace(list), ",") {
			from, to, ranged := strings.Cut(part, "-")
			if !ranged {
				to = from
			}
			first, err1 := strconv.Atoi(from)
			last, err2 := strconv.Atoi(to)
			if err1 == nil && err2 == nil && first <= id && id <= last {
				return true
			}
		}
		return false
	}
}

// addProcesses adds the CPU time of this process's tree and of kernel threads.
func (s system) addProcesses(a *Activity, self int) {
	all := s.processes(func(int) bool { return true })
	adopt(all, s.trees())
	ours := families(all, []int{self}, self)
	a.Kernel = map[int]float64{}
	for _, p := range all {
		if p.kernel {
			a.Kernel[p.id] = p.used
		} else if _, is := ours[p.id]; is {
			a.Own += p.used
		}
	}
}
