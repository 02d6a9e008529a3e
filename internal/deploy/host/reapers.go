package host

import (
	"cmp"
	"os"

	"github.com/benchctl/benchctl/internal/deploy/process"
)

// startTree starts a process below the reaper that its predecessor left, or else below a new one. The caller holds l.mu.
func (l *local) startTree(p *localProcess, c Command) (err error) {
	if p.sharesReaper() {
		p.reaper = l.takeIdleReaper(p.keeper)
	}
	if p.reaper == nil {
		var held []*os.File // a janitor acts only after the reaper has killed the tree
		if j := cmp.Or(p.janitor, p.keeper); j != nil {
			held = append(held, j.stdin)
		}
		p.reaper, err = process.NewReaper(c.Stdout, c.Stderr, held...)
		if err != nil {
			return err
		}
	}
	err = p.reaper.Start(p.cmd, p.log)
	p.tree = p.reaper.Tree
	return err
}

// sharesReaper reports whether the process's reaper holds no pipe that belongs to this process alone.
func (p *localProcess) sharesReaper() bool { return p.log != "" && p.janitor == nil }

// takeIdleReaper removes and returns an idle reaper of a janitor's directory, or returns nil. The caller holds l.mu.
func (l *local) takeIdleReaper(keeper *janitor) *process.Reaper {
	for reaper, held := range l.idleReapers {
		if held == keeper && reaper.Idle() {
			delete(l.idleReapers, reaper)
			return reaper
		}
	}
	return nil
}

// releaseReaper keeps the reaper of an ended process for a restart, whose time would otherwise include the start of a new one.
func (l *local) releaseReaper(p *localProcess) {
	if p.reaper == nil {
		return
	}
	if p.survivor != nil || !p.sharesReaper() || !p.reaper.Idle() {
		err := p.reaper.Close()
		p.survivor = cmp.Or(p.survivor, err)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.idleReapers[p.reaper] = p.keeper
}

// closeIdleReapers ends the reapers of one janitor's directory, or with nil those of the directories without a janitor.
func (l *local) closeIdleReapers(keeper *janitor) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for reaper, held := range l.idleReapers {
		if held == keeper {
			_ = reaper.Close() // it has no tree that could survive
			delete(l.idleReapers, reaper)
		}
	}
}
