package comparison

import "slices"

// inSameRounds narrows some series to the rounds that measured all of them, because the machine's speed drifts
// between rounds. A series may be nil, and becomes nil if no round is left. Imports and series of different
// experiments have no rounds to share, and stay as they are.
func (l *Workload) inSameRounds(all []*Series) []*Series {
	measured := 0
	inRound := map[block]int{}
	inExperiment := map[int64]int{}
	for _, s := range all {
		if s == nil {
			continue
		}
		for _, r := range s.Rows { // a count keeps up with `measured` until a series is missing
			if r.Origin != nil {
				return all
			}
			if inRound[r.block()] == measured {
				inRound[r.block()]++
			}
			if inExperiment[r.Experiment] == measured {
				inExperiment[r.Experiment]++
			}
		}
		measured++
	}
	narrowed := slices.Clone(all)
	for i, s := range all {
		if s != nil && slices.ContainsFunc(s.Rows, func(r *Row) bool { return inExperiment[r.Experiment] == measured }) {
			narrowed[i] = l.withoutRows(s, func(r *Row) bool { return inRound[r.block()] < measured })
		}
	}
	return narrowed
}

// withoutRows returns the series itself if no row is omitted, and nil if all are.
func (l *Workload) withoutRows(s *Series, omitted func(*Row) bool) *Series {
	if !slices.ContainsFunc(s.Rows, omitted) {
		return s
	}
	rows := slices.DeleteFunc(slices.Clone(s.Rows), omitted)
	if len(rows) == 0 {
		return nil
	}
	narrowed := &Series{Name: s.Name, Store: s.Store, Values: s.Values, Runs: len(runsOf(rows)), Rows: rows}
	narrowed.summarize(l.Phases, slices.ContainsFunc(s.Operations, func(o Operation) bool { return o.Latency != nil }))
	return narrowed
}

// alignRounds narrows each store's series in some setups to the same rounds. The setups that it returns have no results.
func (l *Workload) alignRounds(rows []*setupRow) (aligned []*setupRow) {
	for _, row := range rows {
		aligned = append(aligned, &setupRow{run: row.run})
	}
	for store := range rows[0].series {
		var own []*Series
		for _, row := range rows {
			own = append(own, row.series[store])
		}
		for i, s := range l.inSameRounds(own) {
			aligned[i].series = append(aligned[i].series, s)
			aligned[i].otherRounds = append(aligned[i].otherRounds, omittedRuns(own[i], s)...)
		}
	}
	return aligned
}

func omittedRuns(whole, narrowed *Series) (ids []int64) {
	if whole == narrowed {
		return nil
	}
	for _, run := range runsOf(whole.Rows) {
		if narrowed == nil || !slices.ContainsFunc(narrowed.Rows, func(r *Row) bool { return r.Run == run }) {
			ids = append(ids, run.ID)
		}
	}
	return ids
}
