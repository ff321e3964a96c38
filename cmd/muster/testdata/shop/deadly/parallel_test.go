package deadly

import (
	"testing"
	"time"
)

func TestRunsBesideAPanic(t *testing.T) {
	t.Parallel()
	time.Sleep(time.Minute)
}

func TestPanicsInParallel(t *testing.T) {
	t.Parallel()
	time.Sleep(time.Second)
	t.Error("wrong")
	TestPanicsElsewhere(t)
}

func TestHangsInParallel(t *testing.T) {
	t.Parallel()
	TestHangs(t)
}
