package httpapi

import (
	"net/http"

	"muster/nodes/auth"
)

// accountWords are one version's.
type accountWords struct {
	// done says that something was done.
	done func(value any) answer
	// refused says why accounts were not changed.
	refused func(text string) *failure
	// adminExists says that there is an administrator.
	adminExists answer
}

// wordsV1 are those of version 1 (Nacos 2.5: UserController, RoleController, PermissionController).
var wordsV1 = accountWords{
	done:        func(value any) answer { return result(value) },
	refused:     func(text string) *failure { return plain(http.StatusBadRequest, "caused: "+text+";") },
	adminExists: restResult{Code: http.StatusConflict, Data: auth.ErrAdminExists.Error()},
}

// wordsV3 are those of version 3 (Nacos 3.0: UserControllerV3, RoleControllerV3, PermissionControllerV3).
var wordsV3 = accountWords{
	done:        func(value any) answer { return value },
	refused:     func(text string) *failure { return plain(http.StatusBadRequest, text).as(codeInvalid) },
	adminExists: envelope{Code: http.StatusConflict, Message: auth.ErrAdminExists.Error() + "."},
}
