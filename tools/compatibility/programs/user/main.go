// User is the smoke test of os/user.
package main

import (
	"fmt"
	"os"
	"os/user"
	"slices"
	"strconv"
	"syscall"

	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

func test() {
	current := smoke.Must(user.Current())
	fmt.Println("current:", current.Uid == strconv.Itoa(os.Getuid()), current.Username != "", current.HomeDir != "")
	fmt.Println("by name:", smoke.Must(user.Lookup(current.Username)).Uid == current.Uid)
	fmt.Println("in its group:", slices.Contains(smoke.Must(current.GroupIds()), current.Gid))

	root := smoke.Must(user.LookupId("0"))
	fmt.Println("user 0:", root.Username, root.Gid, root.HomeDir)
	fmt.Println("group 0:", smoke.Must(user.LookupGroupId("0")).Name, smoke.Must(user.LookupGroup("root")).Gid)
	_, err := user.Lookup("no-such-user")
	fmt.Println(err)
	_, err = user.LookupGroup("no-such-group")
	fmt.Println(err)

	owner := smoke.Must(os.Stat(".")).Sys().(*syscall.Stat_t).Uid
	fmt.Println("owns its folder:", smoke.Must(user.LookupId(fmt.Sprint(owner))).Username == current.Username)
}
