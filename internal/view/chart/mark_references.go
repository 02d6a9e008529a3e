package chart

import "gonum.org/v1/plot/vg"

// References are labelled lines in individual rows of [Bars], such as published results
// for an operation. They belong to no series.
type References []Reference

// Reference is a labelled value at one x position.
type Reference struct {
	Place int
	At    float64
	Label string
}

func (r References) span() span {
	s := nothing
	for _, reference := range r {
		s = s.with(reference.At, reference.At, reference.At)
	}
	s.empty = true // a panel with only references counts as empty
	return s
}

func (References) layer() layer { return over }

func (r References) only([]int) Mark { return r }

func (References) draw(area) {} // see [Panel.limits]

func overlap(a, b vg.Rectangle) bool {
	return a.Min.X < b.Max.X && b.Min.X < a.Max.X && a.Min.Y < b.Max.Y && b.Min.Y < a.Max.Y
}
