package gate

import (
	"cmp"
	"path"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/index"
)

// CheckOutputs returns an error if two of the files that options name are the same, or if a gate writes one of them in
// its output directory.
func CheckOutputs(out string, outputs ...disk.Output) error {
	return cmp.Or(disk.CheckApart(outputs...), disk.CheckOutside(out, ownFiles(out), outputs...))
}

// ownFiles are patterns for what the gates of the command and of go test write.
func ownFiles(out string) []string {
	own := []string{index.Name(out), ".sha256", "latest", "last-seed", "first-seen", FailuresFolder}
	for _, name := range []string{"campaign.json", "results.jsonl", index.ResultFile, ".sha256", "first-seen"} {
		own = append(own, path.Join("campaign", name), path.Join("campaign/shard-*-of-*", name))
	}
	own = append(own, "campaign/previous-*/campaign", "campaign/shard-*-of-*/previous-*/campaign")
	for _, name := range append(reports.RunFiles(), ".sha256", "shrunk", "run-[12].jsonl") {
		own = append(own, path.Join("*/*/seed-*", name))
	}
	return own
}
