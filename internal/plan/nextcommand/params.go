package nextcommand

import (
	"maps"
	"slices"
	"strings"
)

// ParamFlags returns the flags that set some parameters of a workload.
func ParamFlags(params map[string]string) string {
	var flags []string
	for _, name := range slices.Sorted(maps.Keys(params)) {
		switch value := params[name]; name {
		case "duration", "warmup":
			flags = append(flags, "--"+name+" "+value)
		case "faults":
			flags = append(flags, "--fault "+strings.ReplaceAll(value, " ", " --fault "))
		default:
			flags = append(flags, "--param "+name+"="+value)
		}
	}
	return strings.Join(flags, " ")
}

// AutoWarmUp is the flag that gives a workload an automatic warm-up.
const AutoWarmUp = "--warmup auto"
