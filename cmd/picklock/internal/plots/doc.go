// Package plots has the commands that measure and draw: plot, sweep, envelope, calibrate and strategies.
package plots
