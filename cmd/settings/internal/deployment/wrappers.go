package deployment

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"muster/cmd/settings/internal/value"
)

// wrapper describes a program that starts its arguments.
type wrapper struct {
	// valued lists the options that take the next word, and operands counts the words before the command.
	valued   string
	operands int
}

var wrappers = map[string]wrapper{
	"exec": {"-a", 0}, "eval": {}, "nohup": {}, "setsid": {}, "tini": {"-p -e", 0}, "dumb-init": {"-r --rewrite", 0},
	"nice": {"-n", 0}, "ionice": {"-c -n", 0}, "chrt": {"", 1}, "taskset": {"", 1}, "numactl": {"-C -m -N -i", 0},
	"timeout": {"-s -k", 1}, "gosu": {"", 1}, "su-exec": {"", 1}, "env": {"-u --unset", 0}, "doas": {"-u", 0},
	"sudo": {"-u --user -g --group -p -C", 0},
}

var (
	assigning = regexp.MustCompile(`^\w[\w.-]*=`)
	// keepsAll matches the options with which sudo keeps the environment.
	keepsAll = regexp.MustCompile(`^(-[A-Za-z]*E[A-Za-z]*(=.*)?|--preserve-env)$`)
	// joinedLetters matches a few short options in one word, of which only the last may take a value.
	joinedLetters = regexp.MustCompile(`^-[A-Za-z]{2,3}$`)
)

// unwrapped returns a call without the wrappers at its start, and with the variables that they leave.
func (c Call) unwrapped() Call {
	for len(c.Words) > 0 {
		program := path.Base(c.Words[0].Value)
		w, isWrapper := wrappers[program]
		if program == "su" || program == "runuser" {
			return c.asUser()
		}
		if !isWrapper {
			break
		}
		var options []string // with their values, as name=value
		words := c.Words[1:]
		for len(words) > 0 && strings.HasPrefix(words[0].Value, "-") {
			option := words[0].Value
			last := option
			if joinedLetters.MatchString(option) {
				last = "-" + option[len(option)-1:]
			}
			if slices.Contains(strings.Fields(w.valued), last) && len(words) > 1 {
				words = words[1:]
				option += "=" + words[0].Value
			}
			options = append(options, option)
			words = words[1:]
		}
		c = c.dropping(program, func(name string) bool { return drops(program, options, name) })
		words = words[min(w.operands, len(words)):]
		for len(words) > 0 && assigning.MatchString(words[0].Value) {
			c.Variables = append(slices.Clip(c.Variables), assigned(words[0]))
			words = words[1:]
		}
		c.Words = words
	}
	return c
}

// drops reports whether a wrapper with some options removes a variable. That of sudo is its default policy.
func drops(program string, options []string, name string) bool {
	has := func(wanted ...string) bool {
		return slices.ContainsFunc(options, func(option string) bool { return slices.Contains(wanted, option) })
	}
	switch program {
	case "env":
		return has("-", "-i", "--ignore-environment", "-u="+name, "-u"+name, "--unset="+name)
	case "sudo":
		return !slices.ContainsFunc(options, func(option string) bool {
			names, isList := strings.CutPrefix(option, "--preserve-env=")
			isListed := isList && slices.Contains(strings.Split(names, ","), name)
			return isListed || keepsAll.MatchString(option)
		})
	}
	return program == "doas"
}

// dropping returns the call without the variables that a program removes.
func (c Call) dropping(program string, isDropped func(name string) bool) Call {
	var kept, lost []Variable
	for _, v := range c.Variables {
		if v.Name != Remark && isDropped(v.Name) {
			lost = append(lost, v)
		} else {
			kept = append(kept, v)
		}
	}
	if len(lost) > 0 {
		c.Variables = kept
		c.Losses = append(slices.Clip(c.Losses), Loss{Variables: lost, Why: program + " drops its variable"})
	}
	return c
}

// asUser returns the call that su or runuser makes, or the call itself if it has no command.
func (c Call) asUser() Call {
	var command []value.Text
	isLogin := false
	for i, word := range c.Words {
		isLast := i+1 == len(c.Words)
		switch word.Value {
		case "-", "-l", "--login", "-lc":
			isLogin = true
		}
		switch word.Value {
		case "-c", "--command", "-lc":
			if !isLast {
				command = []value.Text{word.With("sh"), word.With("-c"), c.Words[i+1]}
			}
		case "--":
			if c.Words[1].Value == "-u" {
				c.Words = c.Words[i+1:]
				return c.unwrapped()
			}
		}
	}
	if command == nil {
		return c
	}
	c.Words = command
	return c.dropping("a login shell", func(string) bool { return isLogin })
}
