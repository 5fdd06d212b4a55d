// Package wording writes numbers, faults and violations as the figures and the tables of a sweep show them.
package wording
