// Package cli has what all commands share: flags, help, exit codes, and the names and readers of saved files.
package cli
