// Package source provides a command's locks, scenarios and workers, from --in and the search flags.
package source
