package protocol

// Condition is a state of a node that the call Operate can wait for.
type Condition string

// The conditions.
const (
	AwaitWrite   Condition = "await-write"    // see driver.WriteAwaiter
	AwaitCatchUp Condition = "await-catch-up" // see driver.CatchUpAwaiter
)
