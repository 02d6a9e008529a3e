package quota

// Notice holds the facts about an existing cluster's storage that a user needs before the load begins.
type Notice struct {
	Driver       string
	Policy       Policy
	MemoryRisk   bool // see [Resource.MemoryRisk]
	KeepsSpace   bool // removing keys does not free their space
	SizesIgnored bool // the user stated sizes, but a default bound applies
}
