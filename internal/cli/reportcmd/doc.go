// Package reportcmd has the commands that show what an archive holds: experiments, runs, show, compare,
// history, plot, report, profile and serve, and also explain. Each starts in the file of its name, as [Compare]
// does in compare.go.
package reportcmd
