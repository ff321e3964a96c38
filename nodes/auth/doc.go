// Package auth authenticates users and members, and authorizes requests (Nacos: nacos.core.auth.*, plugin/auth).
//
// Raft replicates users, roles and permissions: a Directory is the state machine, and an Editor proposes changes. A
// Guard checks requests against the directory. The token key and the members' identity header are not replicated; they
// come from a file (Accounts) that all members share. Tokens are JSON Web Tokens and valid at every member. A nil Guard
// permits everything.
//
// # The file and the cluster
//
// The file's users and roles only seed an empty cluster. A node proposes them when it first sees a leader, and they
// apply if no user exists. After that the replicated state wins over the file. Until a starting node has that state, it
// rejects everybody with ErrNotReady.
//
// # Rights
//
// A permission names a resource and the actions r, w or both. A service is "namespace:group:naming/service". * matches
// any text, an empty namespace is the public one, and %3A is a colon within a name. Listing a group or namespace needs
// "namespace:group:naming/*" or "namespace:*:naming/*". The resource of an operator's command is its path. Only
// administrators manage accounts; other users may change their own passwords.
//
// The package must not know how requests arrive or how the cluster agrees.
package auth
