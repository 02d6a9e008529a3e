package experiment

import (
	"slices"

	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// combinations returns the runs of the first repeat, in their order before shuffling.
func (p *Plan) combinations() ([]PlannedRun, error) {
	first := p.firstRepeat()
	positions, order := positionsOfRuns(first), p.unshuffledPositions()
	if order == nil {
		order = design.Unshuffle(positions, p.Seed)
	}
	if len(first) == 0 || !slices.Equal(slices.Sorted(slices.Values(order)), positions) {
		return nil, usererr.Errorf(ErrPlan, "read the plan: `unshuffled` does not list the runs of the first repeat")
	}
	for i, position := range order {
		first[i] = p.Runs[position]
	}
	return first, nil
}

// Extend returns a longer version of the plan's archived document, in which every combination has
// at least the given number of repeats. The added runs have the order and seeds that they would
// have in a new plan. The result is nil if there is nothing to change.
//
// Fewer repeats than an earlier extension has planned end that extension there, unless a later
// run is complete.
func (p *Plan) Extend(document []byte, repeats int, earlier Earlier) ([]byte, error) {
	if err := CheckRepeat(repeats); err != nil {
		return nil, err
	}
	switch k := p.Kind(); {
	case k.Search:
		return nil, usererr.Errorf(ErrNumber, "%s cannot be extended: start a new experiment with more repeats", k.Noun)
	case k.StopsEarly:
		return nil, usererr.Errorf(ErrNumber, "%s cannot be extended, because its significance level depends on its maximum number of repeats: "+
			"start a new experiment", k.Noun)
	}
	archived, err := design.Decode(document)
	if err != nil || len(archived.Runs) != len(p.Runs)+len(p.cancelled) {
		return nil, usererr.Errorf(ErrPlan, "the document is not that of the plan")
	}
	end, endsEarly := archived.EndAfter(repeats)
	if endsEarly {
		err = checkEnd(archived, end, earlier)
	} else {
		whole := *p
		whole.Runs = slices.Concat(p.Runs, p.cancelled)
		err = whole.addRepeats(archived, repeats, earlier)
	}
	archived.End = end
	if err != nil || archived.Len() == len(p.Runs) {
		return nil, err
	}
	return archived.Encode()
}

// checkEnd rejects an end of an extension that would discard results.
func checkEnd(archived *design.Plan, end int, earlier Earlier) error {
	measured := 0
	for _, c := range earlier.Complete {
		if c.Position >= end && c.Position < len(archived.Runs) {
			measured = max(measured, archived.Runs[c.Position].Repeat+1)
		}
	}
	if measured > 0 {
		return errShortened(measured, archived.Runs[end].Repeat)
	}
	return nil
}

func errShortened(from, to int) error {
	err := usererr.Errorf(ErrNumber, "the experiment already has %s, and cannot be shortened to %d", format.Count(from, "repeat"), to)
	return usererr.With(usererr.ChangeRepeat, err)
}

// addRepeats adds runs to the plan's document. They are copied from the document, in which secrets
// are still masked.
func (p *Plan) addRepeats(longer *design.Plan, repeats int, earlier Earlier) error {
	if err := p.CheckSecrets(p.Runs); err != nil { // combinations may differ only in a secret
		return err
	}
	combinations, err := p.combinations()
	if err != nil {
		return err
	}
	combinations = slices.DeleteFunc(combinations, func(run PlannedRun) bool { return run.Once })
	sides := p.Sides()
	planned := make([]int, len(p.Runs))
	fewest := len(p.Runs)
	total := 0.0
	for _, side := range sides {
		planned[side]++
	}
	for i, run := range combinations {
		combinations[i].repeats = max(repeats, planned[run.Position])
		fewest, total = min(fewest, planned[run.Position]), total+float64(combinations[i].repeats)
	}
	switch {
	case repeats < fewest:
		return errShortened(fewest, repeats)
	case repeats == fewest:
		return nil
	}
	if err := checkRunCount(total); err != nil {
		return err
	}
	if err := checkTotalDuration(combinations); err != nil {
		return err
	}
	looks := p.looksAfter(earlier)
	for _, next := range p.repeated(combinations) {
		side := next.Position
		if next.Repeat < planned[side] {
			continue
		}
		run := longer.Runs[side]
		run.Position = len(longer.Runs)
		run.Repeat = next.Repeat
		run.Seed = next.Seed
		run.EarlierLooks = looks[side]
		longer.Runs = append(longer.Runs, run)
		for variable, numbers := range longer.Secrets {
			if len(numbers) != run.Position {
				return usererr.Errorf(ErrPlan, "read the plan: `secret_numbers` does not list every run")
			}
			longer.Secrets[variable] = append(numbers, numbers[side])
		}
	}
	return nil
}

// looksAfter returns the value of PlannedRun.EarlierLooks for runs that are added now, by the position of
// their combination in the first repeat.
func (p *Plan) looksAfter(earlier Earlier) map[int][]int {
	sides := p.Sides()
	looks := map[int][]int{}
	complete := map[int]int{}
	for _, c := range earlier.Complete {
		if c.Position >= 0 && c.Position < len(sides) {
			complete[sides[c.Position]]++
		}
	}
	for position, run := range p.Runs {
		looks[sides[position]] = run.EarlierLooks
	}
	for side, before := range looks {
		// The same repeats show the same verdict, so they are not another look.
		if n := complete[side]; n > 0 && !slices.Contains(before, n) {
			looks[side] = append(slices.Clone(before), n)
		}
	}
	return looks
}

// CouldBePaired reports whether none of the plan's runs is paired, although all of them could be.
func (p *Plan) CouldBePaired() bool {
	if slices.ContainsFunc(p.Runs, p.IsPaired) {
		return false
	}
	paired := *p
	paired.Paired, paired.Runs = true, p.firstRepeat()
	_, err := paired.FitRounds(0, func(PlannedRun) Footprint { return Footprint{} })
	return err == nil
}
