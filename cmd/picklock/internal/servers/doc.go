// Package servers has the commands that listen on a port: serve and server.
package servers
