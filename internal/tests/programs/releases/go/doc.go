// Package releases has the Go adapters of the benchmark. Its go.mod pins the clients; releases.py replaces the library.
package releases
