package summary

import "fmt"

// Unfinished identifies an experiment that has runs left to execute.
type Unfinished struct {
	Experiment int64
	Command    string // resumes the experiment; empty while it is running
}

// Advice is like [Summary.Advice].
func (u *Unfinished) Advice() string {
	if u.Command == "" {
		return fmt.Sprintf("Experiment %d is still running.", u.Experiment)
	}
	return fmt.Sprintf("Experiment %d is unfinished. To resume it:", u.Experiment)
}

// keepGoal takes over the goal that package results has given to an earlier summary, which may be nil.
func (s *Summary) keepGoal(previous *Summary) {
	if previous == nil || previous.Findings.Goal.Precision == 0 {
		return
	}
	found := s.Findings
	found.Goal = previous.Findings.Goal
	s.Sentences = found.Sentences()
}
