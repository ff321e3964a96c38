package registries

// SettingsFile describes the file from which a server reads its settings. muster never gives an operator's file to a
// server, because it may name production's addresses, databases, commands and secrets. It takes only what is Safe.
//
// Names are in the form that Interpret returns, with a dot between the keys of nested blocks. A name that ends in * is
// a prefix. The longest match counts.
type SettingsFile struct {
	// Usual is the file's usual name, for messages.
	Usual string
	// Syntaxes are those that the server reads. The first is the usual one.
	Syntaxes []Syntax
	// Spring is set if the file may have Spring's placeholders and profiles.
	Spring bool
	// Safe names the settings that are passed on. Below a prefix, only numbers, durations and truth values are.
	Safe []string
	// Replaced holds the topic of each setting that muster decides itself, such as "storage".
	Replaced map[string]string
	// Unused holds the reason for each setting that cannot affect a run.
	Unused map[string]string
	// Words are the values that a safe setting may have besides numbers, durations, sizes and truth values.
	Words []string
	// Interpret returns what the server makes of a setting.
	Interpret func(Given) Taken
	// Launch describes how deployments start the server.
	Launch Launch
	// Members, if not nil, returns the number of voting members that the settings name, or 0.
	Members func(settings map[string]string) int
}

// Given is a setting as an operator has written it.
type Given struct {
	Source Source
	// Name has no leading hyphens, and no -D.
	Name, Value string
	// Quoted is set for a string in quotes in YAML or JSON, and Plain for any other value there.
	Quoted, Plain bool
}

// Taken is what a server makes of a Given.
type Taken struct {
	// Name and Value are as Tuning.Settings takes them. Name is empty for what is no setting of the server.
	Name, Value string
	// Ignored, if not empty, is why the server does not use the value. Refused is why it does not start. Neither may
	// quote the value.
	Ignored, Refused string
}

// Source is a way to give a server a setting.
type Source int

// The sources. A later one overrides an earlier one, unless a Launch says otherwise.
const (
	FromFile Source = iota + 1
	FromVariable
	// FromProperty is Java's -Dname=value.
	FromProperty
	FromFlag
)

// Syntax is a language of settings files.
type Syntax string

// The syntaxes.
const (
	// Properties is Java's name=value.
	Properties Syntax = "properties"
	// Environment is NAME=value, as a shell or systemd reads it.
	Environment Syntax = "environment"
	YAML        Syntax = "YAML"
	JSON        Syntax = "JSON"
	// HCL is version 1 of HashiCorp's language.
	HCL Syntax = "HCL"
	// NATS is the language of nats-server.
	NATS Syntax = "NATS"
)
