package record

import "slices"

// WorkloadText is the file of a workload as one experiment ran it. Its hash does not cover the description, the
// answers or the comments, so experiments with the same workload may have different texts.
type WorkloadText struct {
	Text    string `json:"text"`
	BuiltIn bool   `json:"built_in,omitempty"` // the release that ran the experiment shipped this text
}

// WorkloadTexts holds texts by the SHA-256 of their workloads.
type WorkloadTexts map[string]WorkloadText

// Apply returns a copy of the workloads, in which those that have one of the texts take it as their source.
func (texts WorkloadTexts) Apply(workloads []Workload) []Workload {
	workloads = slices.Clone(workloads)
	for i, w := range workloads {
		own, found := texts[w.SHA256]
		if found {
			workloads[i].Source = own.Text
			workloads[i].UsersText = !own.BuiltIn
		}
	}
	return workloads
}
