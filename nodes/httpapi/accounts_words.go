package httpapi

import (
	"net/http"

	"muster/nodes/auth"
)

// accountWords is the wording of one API version.
type accountWords struct {
	// done wraps a success.
	done func(value any) answer
	// refused wraps the reason for a rejected change.
	refused func(text string) *failure
	// adminExists answers an attempt to create a second first administrator.
	adminExists answer
}

// wordsV1 is the wording of version 1 (Nacos 2.5: UserController, RoleController, PermissionController).
var wordsV1 = accountWords{
	done:        func(value any) answer { return result(value) },
	refused:     func(text string) *failure { return badRequest("caused: " + text + ";") },
	adminExists: restResult{Code: http.StatusConflict, Data: auth.ErrAdminExists.Error()},
}

// wordsV3 is the wording of version 3 (Nacos 3.0: UserControllerV3, RoleControllerV3, PermissionControllerV3).
var wordsV3 = accountWords{
	done:        func(value any) answer { return value },
	refused:     func(text string) *failure { return badRequest(text).as(codeInvalid) },
	adminExists: envelope{Code: http.StatusConflict, Message: auth.ErrAdminExists.Error() + "."},
}
