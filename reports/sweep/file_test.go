package sweep

import (
	"testing"
)

func TestReadSweepRefusesALostMean(t *testing.T) {
	for mean, valid := range map[string]bool{"2": true, "null": false, "4": false} {
		_, err := Read([]byte(`{"sweep_format": 1, "cells": [{"runs": 2, "measured": 2,
			"figures": {"throughput": {"n": 2, "least": 1, "greatest": 3, "mean": ` + mean + `}}}]}`))
		if (err == nil) != valid {
			t.Errorf("mean %s: %v", mean, err)
		}
	}
}
