package load

// Verify selects how thoroughly a run verifies the operations that a store acknowledges.
type Verify string

// The verification levels. Each includes the one before it.
const (
	VerifyNone         Verify = "none"
	VerifyReadBack     Verify = "read-back"    // after each phase, read back the acknowledged keys and count the keys
	VerifyLinearizable Verify = "linearizable" // check the history of a sample of keys for linearizability
)

// Verifications lists the verification levels.
var Verifications = []Verify{VerifyNone, VerifyReadBack, VerifyLinearizable}
