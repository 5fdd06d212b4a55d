// Package save writes runs and figures to the output directory, and shows progress.
package save
