package crowd

import "testing"

func wait(depth int) {
	if depth > 0 {
		wait(depth - 1)
	}
	<-make(chan bool)
}

func TestHangsInACrowd(t *testing.T) {
	for range 50 {
		go wait(0)
	}
	wait(30)
}
