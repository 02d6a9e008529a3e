package answer

// Scope says which of the selected results an answer shows, and in which order. The zero value shows all workloads.
type Scope struct {
	Hidden   []string // the workloads that only [Answer.Omitted] names
	Whole    []string // the workloads whose conclusion omits runs that the user asked for
	Listed   bool     // the user has listed the experiments
	Violated []int64  // the selected experiments in which a run violated a guarantee
}
