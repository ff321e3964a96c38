package httpapi

import "fmt"

// DescribeLimits returns the limits on requests, for --help.
func DescribeLimits() string {
	return fmt.Sprintf("header %d KiB in %v, body %d MiB in %v (Tomcat: maxPostSize); "+
		"bodies beyond %d KiB %d MiB together, answer taken in %v, idle %v",
		headerLimit>>10, headerTimeout, bodyLimit>>20, readTimeout, shortBody>>10, bodyBudget>>20,
		writeTimeout, idleTimeout)
}
