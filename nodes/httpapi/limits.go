package httpapi

import "fmt"

// DescribeLimits returns the limits on requests, for --help.
func DescribeLimits() string {
	return fmt.Sprintf("header %d KiB within %v, body %d MiB within %v (Tomcat: maxPostSize); bodies over %d KiB "+
		"share %d MiB; writing the response %v, idle %v",
		headerLimit>>10, headerTimeout, bodyLimit>>20, readTimeout, shortBody>>10, bodyBudget>>20,
		writeTimeout, idleTimeout)
}
