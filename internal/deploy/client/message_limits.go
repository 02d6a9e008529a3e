package client

const (
	maxName     = 100     // longest node name, in bytes
	maxDocument = 4 << 20 // largest JSON document, in bytes
	maxSaid     = 4 << 10 // longest error message, in bytes
)

// Limits on the events of a run, other than samples.
const (
	maxText      = 64 << 10 // bytes of one text
	maxHistory   = 4 << 20  // bytes of a verdict's history
	maxWarnings  = 5000
	maxVerdicts  = 16     // per phase
	maxIncidents = 1000   // session incidents
	maxNotes     = 10_000 // base limit on the number of non-sample events; the limit grows with each phase and each second
	notesOfPhase = 10
	notesASecond = 1000
	maxCores     = 1_000_000 // highest plausible CPU usage of a plugin
)
