package checks

// Harm adds to the details of an assertion what clients can suffer if it fails, and returns them. An assertion often
// fails before any client has noticed. Nil details, which an assertion that holds may have, stay nil.
func Harm(details map[string]any, harm string) map[string]any {
	if details != nil {
		details["harm"] = harm
	}
	return details
}
