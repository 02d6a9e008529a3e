package format

import (
	"strconv"
	"strings"
)

// Cores formats a number of CPU cores, which may be fractional.
func Cores(n float64) string {
	if n == 1 {
		return "1 core"
	}
	return Exact(n) + " cores"
}

// Machine describes a machine's hardware, omitting unknown values.
func Machine(cpu string, cores int, memory int64) string {
	var parts []string
	if cpu != "" {
		parts = append(parts, cpu)
	}
	if cores > 0 {
		parts = append(parts, Count(cores, "core"))
	}
	if memory > 0 {
		parts = append(parts, strconv.FormatInt((memory+1<<29)>>30, 10)+" GiB of memory")
	}
	return strings.Join(parts, ", ")
}

// Limits describes CPU and memory limits, or returns "" if there are none.
func Limits(cores float64, memory int64) string {
	var of []string
	if cores > 0 {
		of = append(of, Cores(cores))
	}
	if memory > 0 {
		of = append(of, Size(memory)+" of memory")
	}
	if len(of) == 0 {
		return ""
	}
	return "of which " + strings.Join(of, " and ") + " may be used"
}
