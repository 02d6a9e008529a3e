package limits

// Experiments.
var (
	Runs            = define("number of runs", 100_000, Count)
	Threads         = define("number of threads", 1_000_000, Count)
	Nodes           = define("number of nodes", 1_000, Count)
	NetworkNodes    = define("number of nodes on an emulated network", 31, Count)
	Pods            = define("number of pods", 1_000, Count)
	Labels          = define("number of labels", 1_000, Count)
	Blocks          = define("number of blocks", 200, Count)
	Pairs           = define("number of pairs to decide", 1_000, Count)
	PairedSides     = define("number of paired sides", 8, Count)
	KeyPrefixLength = define("key prefix length", 100, Bytes)
	KeyPrefixParts  = define("number of key prefix parts", 8, Count)
	KeyParts        = define("number of key parts", 20, Count)
)
