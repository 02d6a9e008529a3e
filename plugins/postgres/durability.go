package postgres

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// The settings that determine the durability, in addition to fsync, and their values.
const (
	synchronousCommit = "synchronous_commit"
	standbyNames      = "synchronous_standby_names"
	fullPageWrites    = "full_page_writes"
	walWriterDelay    = "wal_writer_delay"

	on          = "on"
	off         = "off"
	local       = "local"
	remoteWrite = "remote_write"
	remoteApply = "remote_apply"
)

var (
	standbyCount = regexp.MustCompile(`(?i)^\s*(?:(?:any|first)\s+)?([0-9]+)\s*\(`)
	standbyEntry = regexp.MustCompile(`"((?:[^"]|"")*)"|([^\s,)]+)`)
	timeSetting  = regexp.MustCompile(`^\s*(0|[1-9][0-9]*)(\.[0-9]*)?\s*(us|ms|s|min)?\s*$`) // a leading zero means octal
	unitsOfTime  = map[string]float64{"us": 1e-3, "": 1, "ms": 1, "s": 1e3, "min": 60e3}
)

// durabilityOf returns Durability, Window, HeldBy and Notes for a primary's settings, as pg_settings or postgresql.conf has
// them. `nodes` counts the primary and its standbys, or is 0 if that is unknown. It assumes that the standbys sync if the primary does.
func durabilityOf(settings map[string]string, nodes int) driver.Guarantees {
	g := driver.Guarantees{Durability: driver.NotKnown, HeldBy: driver.NotKnown}
	level := commitLevel(settings[synchronousCommit])
	fsync := switchValue(settings["fsync"])
	names, hasNames := settings[standbyNames]
	delay := milliseconds(settings[walWriterDelay])
	switch {
	case fsync == off:
		g.Durability = driver.DurableMemory
	case fsync == "" || level == "": // a setting is missing or invalid
	case level != off:
		g.Durability = driver.DurableFsync
	case delay > 0:
		g.Durability, g.Window = driver.DurableInterval, 3*delay // the bound in PostgreSQL's manual
	}
	awaited := awaitedStandbys(names)
	switch {
	case level == off || level == local:
		g.HeldBy = driver.Primary
	case level == "" || !hasNames:
	case awaited == 0:
		g.HeldBy = driver.Primary
	case level == remoteWrite && fsync != off:
		g.HeldBy = driver.Primary
		g.Notes = append(g.Notes, fmt.Sprintf("an acknowledged write is also in the memory of %d of the standbys", awaited))
	case nodes == 0: // the size of a majority is unknown
	case 2*(awaited+1) > nodes: // the primary and the awaited standbys are a majority
		g.HeldBy = driver.Majority
	default:
		g.HeldBy = driver.Primary
		g.Notes = append(g.Notes, fmt.Sprintf("an acknowledged write is also on %d of %d standbys", awaited, nodes-1))
	}
	if fsync == on && switchValue(settings[fullPageWrites]) == off {
		g.Notes = append(g.Notes, "a power loss can corrupt the data, unless the filesystem never tears a page (full_page_writes is off)")
	}
	return g
}

// awaitedStandbys returns the number of standbys that a value of synchronous_standby_names waits for.
func awaitedStandbys(names string) int {
	if strings.TrimSpace(names) == "" {
		return 0
	}
	match := standbyCount.FindStringSubmatch(names)
	if match == nil { // a plain list
		return 1
	}
	count, _ := strconv.Atoi(match[1]) // the server has accepted it
	return count
}

// listedStandbys returns the application names that match a value of synchronous_standby_names.
func listedStandbys(names string, connected []string) []string {
	entries := standbyEntries(names)
	return slices.DeleteFunc(slices.Clone(connected), func(name string) bool {
		return !slices.ContainsFunc(entries, func(listed string) bool { return listed == "*" || strings.EqualFold(listed, name) })
	})
}

// standbyEntries returns the names in a value of synchronous_standby_names, without their quotes.
func standbyEntries(names string) (entries []string) {
	for _, entry := range standbyEntry.FindAllStringSubmatch(standbyCount.ReplaceAllString(names, ""), -1) {
		entries = append(entries, strings.ReplaceAll(entry[1], `""`, `"`)+entry[2])
	}
	return entries
}

// commitLevel returns the usual spelling of a value of synchronous_commit, or "" if it is invalid.
func commitLevel(value string) string {
	switch value = strings.ToLower(value); value {
	case on, "true", "yes", "1":
		return on
	case off, "false", "no", "0":
		return off
	case local, remoteWrite, remoteApply:
		return value
	}
	return ""
}

// switchValue returns on or off for a Boolean setting, which may be any unique prefix, or "" if it is invalid.
func switchValue(value string) string {
	value = strings.ToLower(value)
	if value == "" || value == "o" {
		return ""
	}
	for _, word := range []string{on, "true", "yes", "1", off, "false", "no", "0"} {
		if strings.HasPrefix(word, value) {
			return commitLevel(word)
		}
	}
	return ""
}

// milliseconds parses a setting whose unit is a millisecond. It returns 0 if the value is invalid.
func milliseconds(value string) time.Duration {
	match := timeSetting.FindStringSubmatch(value)
	if match == nil {
		return 0
	}
	number, _ := strconv.ParseFloat(match[1]+match[2], 64) // the pattern admits only numbers
	return time.Duration(math.RoundToEven(number*unitsOfTime[match[3]])) * time.Millisecond
}
