package client

const (
	mostName     = 100     // longest node name, in bytes
	mostDocument = 4 << 20 // largest JSON document, in bytes
	mostSaid     = 4 << 10 // longest error message, in bytes
)

// Limits on the events of a run, other than samples.
const (
	mostText      = 64 << 10 // bytes of one text
	mostHistory   = 4 << 20  // bytes of a verdict's history
	mostWarnings  = 5000
	mostVerdicts  = 16     // per phase
	mostIncidents = 1000   // session incidents
	mostNotes     = 10_000 // base limit on the number of non-sample events; the limit grows with each phase and each second
	notesOfPhase  = 10
	notesASecond  = 1000
	mostCores     = 1_000_000 // highest plausible CPU usage of a plugin
)
