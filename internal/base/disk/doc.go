// Package disk writes single files, and says in one line what went wrong. Package outdir writes output directories.
package disk
