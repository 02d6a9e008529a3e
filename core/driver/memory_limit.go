package driver

import (
	"strconv"
	"strings"
)

// MemoryLimit returns [Setup.NodeMemory] in bytes, or 0 if the nodes have no limit.
func (s Setup) MemoryLimit() int64 {
	units := map[string]int64{"B": 1, "KiB": 1 << 10, "MB": 1e6, "MiB": 1 << 20, "GB": 1e9, "GiB": 1 << 30}
	unit := strings.TrimLeft(s.NodeMemory, "0123456789")
	number, err := strconv.ParseInt(strings.TrimSuffix(s.NodeMemory, unit), 10, 64)
	if err != nil {
		return 0
	}
	return number * units[unit]
}
