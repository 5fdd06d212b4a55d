// Package plots has the commands that measure and draw: plot, sweep, envelope, calibrate, herd and strategies.
package plots
