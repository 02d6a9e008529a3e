package judge

// This file describes the obstacles that come from the way in which benchctl starts the nodes.

// HeapTooSmall describes a node that exhausted the heap of an option, such as "zookeeper.heap=512m".
func HeapTooSmall(option string) Obstacle {
	return Obstacle{
		Reason: "the test bed was the limit: a node ran out of the heap that benchctl gave it (" + option + ")",
		Remedy: "give the nodes the heap that they have in production, instead of " + option,
	}
}

// HeapTooLarge describes memory usage that misses a target, but mostly consists of the heap of an option.
func HeapTooLarge(option string) Obstacle {
	return Obstacle{
		Reason: "the memory mostly reflects the heap that benchctl gave the nodes (" + option + ")",
		Remedy: "give the nodes a heap that fits the target, instead of " + option,
	}
}

// TooFewFiles describes a process that reached the limit on open files, which it inherited.
func TooFewFiles() Obstacle {
	return Obstacle{
		Reason: "the test bed was the limit: a process reached the limit on open files",
		Remedy: "raise the hard limit on open files (`ulimit -Hn`)",
	}
}

// TooLittleStorage describes deployed nodes that rejected writes for lack of space.
func TooLittleStorage() Obstacle {
	return Obstacle{
		Reason: "the test bed was the limit: the nodes filled their storage quota or their disk",
		Remedy: "give the nodes the quota and the disk space that they have in production",
	}
}

// ReservedMemory describes the memory usage of different stores, if a setting reserves it on a side.
func ReservedMemory(setting string) Obstacle {
	return Obstacle{
		Reason: "the memory mostly reflects " + setting + ", so it is not ranked against another store's",
		Remedy: "limit the memory with an absolute target, or compare setups of one store",
	}
}
