package record

// Invocation is the command of an experiment, and the meaning that its release of benchctl gave to it.
type Invocation struct {
	Experiment int64
	Command    string // a fingerprint, which is the same for command lines that differ only in their labels
	Suite      string // the suite's name@version, if any
	Hardware   string // the dimension that named hardware set, if any: fsync or disk
}
