package decide

import (
	"errors"

	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// checkDraft keeps a generated adapter from passing: with the wrong work, a broken job has no defect to find.
func checkDraft(lock campaign.Description) error {
	if lock.Draft == "" {
		return nil
	}
	return errors.New("a draft cannot pass: " + lock.Draft)
}
