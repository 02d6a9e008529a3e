package dimension

import "github.com/benchctl/benchctl/core/driver"

const (
	// SharingKey selects runs by the number of connections that their threads share.
	SharingKey = "option." + driver.OptionConnections
	// NoSharing is the value of SharingKey if each thread has its own connection, which is also true of a run
	// whose driver has no such option.
	NoSharing = "0"
)

// OmitsSharing reports whether a name that is made of several keys omits the one at index i.
func OmitsSharing(keys, values []string, i int) bool {
	return keys[i] == SharingKey && values[i] == NoSharing && len(keys) > 1
}

// DescribeSharing puts a value of SharingKey other than NoSharing into words, such as "3 shared connections".
func DescribeSharing(value string) string {
	if value == "1" {
		return "1 shared connection"
	}
	return value + " shared connections"
}
