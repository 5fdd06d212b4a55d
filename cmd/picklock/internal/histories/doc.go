// Package histories has the commands that read recorded histories: check, convert and export.
package histories
