// Package archivecmd has the commands that maintain an archive and move results into and out of it: archive
// with its subcommands, import, export and sql. Each starts in the file of its name, such as merge.go for
// `archive merge`.
package archivecmd
