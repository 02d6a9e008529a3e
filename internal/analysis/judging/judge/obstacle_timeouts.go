package judge

// EarlyTimeouts describes a latency that meets its limit only without the requests that timed out before that limit.
func EarlyTimeouts() Obstacle {
	return Obstacle{
		Reason: "requests timed out before they reached the limit, so their latency is unknown",
		Remedy: "use an operation timeout that is longer than the target's limit",
	}
}

// UnknownWaits describes a latency that omits slow failed requests.
func UnknownWaits() Obstacle {
	return Obstacle{
		Reason: "requests failed after more than the limit, and the run has no samples that show how many",
		Remedy: "repeat the run",
	}
}
