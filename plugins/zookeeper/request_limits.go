package zookeeper

import (
	"strconv"

	"github.com/benchctl/benchctl/core/driver"
)

// These are the sizes of the largest request that servers accept by default, and of the
// largest request that the client library can send.
const (
	defaultMaxRequest = 1<<20 - 1
	clientMaxRequest  = 1536 << 10
)

// requestOverhead is the space reserved in a request or transaction for its header and
// key.
const requestOverhead = 1023

// largestValue returns the largest value that fits in one request.
func largestValue(setup driver.Setup) int {
	request := defaultMaxRequest
	if n, err := strconv.ParseInt(property(setup, "jute.maxbuffer"), 0, 64); err == nil {
		request = int(min(n, clientMaxRequest))
	}
	return max(1, request-requestOverhead)
}
