// Package sharing names the setups whose threads share connections.
package sharing

import "github.com/benchctl/benchctl/core/driver"

const (
	// Key selects runs by the number of connections that their threads share.
	Key = "option." + driver.OptionConnections
	// None is the value of Key if each thread has its own connection, which is also true of a run
	// whose driver has no such option.
	None = "0"
)

// Implied reports whether a name that is made of several keys omits the one at index i.
func Implied(keys, values []string, i int) bool {
	return keys[i] == Key && values[i] == None && len(keys) > 1
}

// Describe puts a value of Key other than None into words, such as "3 shared connections".
func Describe(value string) string {
	if value == "1" {
		return "1 shared connection"
	}
	return value + " shared connections"
}
