package checker

import (
	"context"

	"muster/checker/verdict"
)

// Checker judges one property.
type Checker interface {
	Property() verdict.Property
	Check(ctx context.Context, in Input) verdict.Verdict
}
