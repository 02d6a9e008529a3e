package record

// Invocation is the command of an experiment, and the meaning that its release of benchctl gave to it.
type Invocation struct {
	Experiment int64
	Command    string // a fingerprint, which is the same in every night of a job; empty unless the command was `run` or `suite run`
	Suite      string // the suite's name@version, if any
	Hardware   string // the dimension that named hardware set, if any: fsync or disk
	// Continues means that a suite added the experiment, because of the results of the one before it.
	Continues bool
	// RerunOf is the experiment that `rerun` measured again, or 0.
	RerunOf int64
	// WithoutOptions is like Command, but is equal for commands that differ in their drivers' options.
	WithoutOptions string
	// FairChoice holds the fair settings that benchctl chose: the read mode as [ReadsSetting], and options by STORE.KEY.
	// The plans of 0.14.0 and earlier do not record them.
	FairChoice map[string]string
	// RepeatsByDefault means that the command left the repeats to benchctl, which may then pair the runs and omit setups.
	RepeatsByDefault bool
}

// ReadsSetting is the key of the read mode in [Invocation.FairChoice].
const ReadsSetting = "reads"
