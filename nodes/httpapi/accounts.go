package httpapi

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"muster/nodes/auth"
	"muster/nodes/jackson"
)

// accounts handles users, roles and permissions. Versions 1 and 3 of the API differ only in wording.
type accounts struct {
	*Server
	words accountWords
}

// failed converts the error of a change.
func (a accounts) failed(r *request, err error) *failure {
	var rejection auth.Rejection
	switch {
	case errors.As(err, &rejection):
		return a.words.refused(rejection.Error())
	case errors.Is(err, auth.ErrBusy):
		return r.refused(err)
	}
	return internalError(err)
}

// closed rejects changes while authentication is off. Nacos then lets anybody create an administrator, who remains one
// when authentication is turned on.
func (a accounts) closed() *failure {
	if a.options.Auth.On() {
		return nil
	}
	return a.words.refused("accounts cannot be changed while authentication is off; start all nodes with --accounts")
}

// changes returns a handler that reads the required parameters, passes their values to change, and answers with said.
func (a accounts) changes(
	change func(ctx context.Context, values []string) error, said string, needs ...string,
) handler {
	return func(r *request) (answer, *failure) {
		if failed := a.closed(); failed != nil {
			return nil, failed
		}
		values, failed := r.texts(needs...)
		if failed != nil {
			return nil, failed
		}
		if err := change(r.Context(), values); err != nil {
			return nil, a.failed(r, err)
		}
		return a.words.done(said), nil
	}
}

func (a accounts) createUser() handler {
	change := func(ctx context.Context, v []string) error { return a.options.Accounts.CreateUser(ctx, v[0], v[1]) }
	return a.changes(change, "create user ok!", "username", "password")
}

func (a accounts) deleteUser() handler {
	change := func(ctx context.Context, v []string) error { return a.options.Accounts.DeleteUser(ctx, v[0]) }
	return a.changes(change, "delete user ok!", "username")
}

func (a accounts) addRole() handler {
	change := func(ctx context.Context, v []string) error { return a.options.Accounts.GrantRole(ctx, v[0], v[1]) }
	return a.changes(change, "add role ok!", "role", "username")
}

// deleteRole revokes a role from one user, or from all.
func (a accounts) deleteRole(r *request) (answer, *failure) {
	user := jackson.Trim(r.raw("username"))
	change := func(ctx context.Context, v []string) error { return a.options.Accounts.RevokeRole(ctx, v[0], user) }
	return a.changes(change, "delete role of user "+user+" ok!", "role")(r)
}

func rightOf(v []string) auth.Right { return auth.Right{Role: v[0], Resource: v[1], Action: v[2]} }

func (a accounts) addPermission() handler {
	change := func(ctx context.Context, v []string) error { return a.options.Accounts.AddRight(ctx, rightOf(v)) }
	return a.changes(change, "add permission ok!", "role", "resource", "action")
}

func (a accounts) deletePermission() handler {
	change := func(ctx context.Context, v []string) error { return a.options.Accounts.DropRight(ctx, rightOf(v)) }
	return a.changes(change, "delete permission ok!", "role", "resource", "action")
}

// setPassword changes a password. Only administrators may change that of another user.
func (a accounts) setPassword(r *request) (answer, *failure) {
	own := func(string) bool { return true }
	if guard := a.options.Auth; guard.On() && !guard.FromMember(r.Header.Get) {
		sender, err := guard.Identify(r.Context(), r.credentials())
		if err != nil {
			return nil, r.refused(err)
		}
		own = func(name string) bool { return name == sender || guard.IsAdmin(sender) }
	}
	if r.has("username") && r.has("newPassword") && !own(r.raw("username")) {
		return nil, r.refused(auth.NotPermitted)
	}
	change := func(ctx context.Context, v []string) error { return a.options.Accounts.SetPassword(ctx, v[0], v[1]) }
	return a.changes(change, "update user ok!", "username", "newPassword")(r)
}

type userJSON struct {
	Name     string `json:"username"`
	Password string `json:"password"`
}

// createAdmin creates the first administrator and returns the password.
func (a accounts) createAdmin(r *request) (answer, *failure) {
	if failed := a.closed(); failed != nil {
		return nil, failed
	}
	if !a.options.Accounts.Seeded() { // one may exist already
		return nil, r.refused(auth.ErrNotReady)
	}
	password, err := a.options.Accounts.CreateAdmin(r.Context(), r.raw("password"))
	switch {
	case errors.Is(err, auth.ErrAdminExists):
		return a.words.adminExists, nil
	case err != nil:
		return nil, a.failed(r, err)
	}
	return userJSON{auth.FirstAdmin, password}, nil
}

// pageOf returns the requested page of a list.
func pageOf[T any](a accounts, r *request, all []T) (answer, *failure) {
	p := r.bound()
	number, size := p.page()
	if p.failed != nil {
		return nil, p.failed
	}
	if number <= 0 || size <= 0 {
		return nil, a.words.refused("pageNo and pageSize must be greater than zero")
	}
	items := append([]T{}, onPage(all, number, size)...)
	return pageJSON{len(all), number, (len(all) + size - 1) / size, items}, nil
}

// finds reports whether a name matches a search parameter. A blank parameter matches all. With search=blur, * is a
// wildcard.
func (r *request) finds(parameter, name string) bool {
	wanted := r.raw(parameter)
	switch {
	case jackson.Blank(wanted):
		return true
	case !strings.EqualFold(r.raw("search"), "blur"):
		return name == wanted
	}
	return like(wanted, name)
}

// like reports whether a name matches a pattern in which * stands for any text.
func like(pattern, name string) bool {
	parts := strings.Split(pattern, "*")
	if len(parts) == 1 {
		return name == pattern
	}
	rest, begins := strings.CutPrefix(name, parts[0])
	for _, part := range parts[1 : len(parts)-1] {
		_, behind, found := strings.Cut(rest, part)
		if !found {
			return false
		}
		rest = behind
	}
	return begins && strings.HasSuffix(rest, parts[len(parts)-1])
}

func (a accounts) users(r *request) (answer, *failure) {
	var found []userJSON
	for _, user := range a.options.Accounts.Book().Users {
		if r.finds("username", user.Name) {
			found = append(found, userJSON{user.Name, user.Hash})
		}
	}
	return pageOf(a, r, found)
}

func (a accounts) roles(r *request) (answer, *failure) {
	type roleJSON struct {
		Role string `json:"role"`
		User string `json:"username"`
	}
	var found []roleJSON
	for _, grant := range a.options.Accounts.Book().Grants {
		if r.finds("username", grant.User) && r.finds("role", grant.Role) {
			found = append(found, roleJSON{grant.Role, grant.User})
		}
	}
	return pageOf(a, r, found)
}

func (a accounts) permissions(r *request) (answer, *failure) {
	type permissionJSON struct {
		Role     string `json:"role"`
		Resource string `json:"resource"`
		Action   string `json:"action"`
	}
	var found []permissionJSON
	for _, right := range a.options.Accounts.Book().Rights {
		if r.finds("role", right.Role) {
			found = append(found, permissionJSON(right))
		}
	}
	return pageOf(a, r, found)
}

// hasPermission answers whether a permission exists.
func (a accounts) hasPermission(r *request) (answer, *failure) {
	values, failed := r.texts("role", "resource", "action")
	if failed != nil {
		return nil, failed
	}
	return success(slices.Contains(a.options.Accounts.Book().Rights, rightOf(values))), nil
}

// searches returns a handler that lists the names containing a parameter's value.
func (a accounts) searches(parameter string, names func(auth.Book) []string) handler {
	return func(r *request) (answer, *failure) {
		texts, failed := r.texts(parameter)
		if failed != nil {
			return nil, failed
		}
		found := slices.DeleteFunc(names(a.options.Accounts.Book()), func(name string) bool {
			return !strings.Contains(name, texts[0])
		})
		slices.Sort(found)
		return append([]string{}, slices.Compact(found)...), nil
	}
}

func (a accounts) searchUsers() handler {
	return a.searches("username", func(book auth.Book) []string {
		return each(book.Users, func(user auth.Account) string { return user.Name })
	})
}

func (a accounts) searchRoles() handler {
	return a.searches("role", func(book auth.Book) []string {
		return each(book.Grants, func(grant auth.Grant) string { return grant.Role })
	})
}

// searchKind rejects a request without a valid parameter search. Spring then finds no controller, so this precedes
// authentication.
func (r *request) searchKind() *failure {
	if kind := r.raw("search"); kind == "accurate" || kind == "blur" {
		return nil
	}
	var given []string
	for _, name := range r.names {
		if name != "" {
			given = append(given, name+"={"+r.raw(name)+"}")
		}
	}
	return r.restFailure(`Parameter conditions "search=blur" OR "search=accurate" not met for actual request ` +
		`parameters: ` + strings.Join(given, ", "))
}

// login handles POST /v1/auth/login and /v3/auth/user/login: a token for a name and a password.
func (a accounts) login(r *request) (answer, *failure) {
	if _, failed := r.texts("username", "password"); failed != nil {
		return nil, failed
	}
	who := r.credentials()
	who.Token = cmp.Or(r.bearer(), r.raw("accessToken")) // the header accessToken is for other requests
	session, err := a.options.Auth.Login(r.Context(), who)
	var refusal auth.Refusal
	switch {
	case errors.As(err, &refusal):
		return nil, plain(http.StatusForbidden, refusal.Error())
	case err != nil:
		return nil, plain(http.StatusServiceUnavailable, err.Error())
	}
	r.answered.Set("Authorization", "Bearer "+session.Token)
	return struct {
		Token string `json:"accessToken"`
		Life  int64  `json:"tokenTtl"`
		Admin bool   `json:"globalAdmin"`
		Name  string `json:"username"`
	}{session.Token, int64(session.Life.Seconds()), session.Admin, session.Name}, nil
}

// tableAccounts returns the routes for logins and accounts.
func (s *Server) tableAccounts() routeTable {
	v1, v3 := accounts{s, wordsV1}, accounts{s, wordsV3}
	searched := func(handle handler) route { return route{handle: handle, mapped: (*request).searchKind} }
	permissions := v1.permissionsOrOne
	if s.nacos1() { // its lists have no parameter search
		searched, permissions = secured, v1.permissions
	}
	loginV1 := methods{post: open(v1.login)}
	return routeTable{
		"/v1/auth/login":       loginV1,
		"/v1/auth/users/login": loginV1,
		"/v1/auth/users/admin": {post: open(v1.createAdmin)},
		"/v1/auth/users": {
			get: searched(v1.users), post: secured(v1.createUser()), put: open(v1.setPassword),
			del: secured(v1.deleteUser()),
		},
		"/v1/auth/users/search": {get: secured(v1.searchUsers())},
		"/v1/auth/roles": {
			get: searched(v1.roles), post: secured(v1.addRole()), del: secured(v1.deleteRole),
		},
		"/v1/auth/roles/search": {get: secured(v1.searchRoles())},
		"/v1/auth/permissions": {
			get: secured(permissions), post: secured(v1.addPermission()), del: secured(v1.deletePermission()),
		},

		"/v3/auth/user/login": {post: core(unwrapped(v3.login)).public()},
		"/v3/auth/user/admin": {post: core(v3.createAdmin).public()},
		"/v3/auth/user": {
			post: core(v3.createUser()), put: core(v3.setPassword).public(), del: core(v3.deleteUser()),
		},
		"/v3/auth/user/list":   {get: core(v3.users)},
		"/v3/auth/user/search": {get: core(v3.searchUsers())},
		"/v3/auth/role": {
			post: core(v3.addRole()), del: core(v3.deleteRole),
		},
		"/v3/auth/role/list":   {get: core(v3.roles)},
		"/v3/auth/role/search": {get: core(v3.searchRoles())},
		"/v3/auth/permission": {
			get: core(v3.hasPermission), post: core(v3.addPermission()), del: core(v3.deletePermission()),
		},
		"/v3/auth/permission/list": {get: core(v3.permissions)},
	}
}

// permissionsOrOne handles GET /v1/auth/permissions. With the parameter search it lists; without, it tests for one
// permission.
func (a accounts) permissionsOrOne(r *request) (answer, *failure) {
	if r.searchKind() == nil {
		return a.permissions(r)
	}
	return a.hasPermission(r)
}
