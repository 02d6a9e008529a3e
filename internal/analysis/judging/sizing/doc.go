// Package sizing judges the experiments that raise a load step by step. A [Sizing] finds the candidates that
// meet the targets at a stated load, their headroom, and the effects of a leader's failure. A [Capacity] finds
// the largest value of a parameter at which one setup meets its targets. Both consist of [CapacityStep] values.
//
// Start at [Judge] or [JudgeCapacities]. Package targetcheck supplies the evidence of each run, and package
// search chooses the next step.
package sizing
