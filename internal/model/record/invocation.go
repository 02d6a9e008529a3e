package record

// Invocation is the command of an experiment, and the meaning that its release of benchctl gave to it.
type Invocation struct {
	Experiment int64
	Command    string // a fingerprint, which is the same in every night of a job; empty unless the command was `run` or `suite run`
	Suite      string // the suite's name@version, if any
	Hardware   string // the dimension that named hardware set, if any: fsync or disk
	// Continues means that a suite added the experiment, because of the results of the one before it.
	Continues bool
	// WithoutOptions is like Command, but is equal for commands that differ in their drivers' options.
	WithoutOptions string
}
