package process

import "os"

// Descendants returns the IDs of the visible processes that this process has started, directly or through others.
func Descendants() []int {
	children := map[int][]int{}
	for _, id := range listProcesses() {
		e, found := readProcess(id)
		if found {
			children[e.parent] = append(children[e.parent], id)
		}
	}
	found := []int{os.Getpid()}
	for i := 0; i < len(found); i++ {
		parent := found[i]
		found = append(found, children[parent]...)
		delete(children, parent) // a reused ID cannot form a loop
	}
	return found[1:]
}
