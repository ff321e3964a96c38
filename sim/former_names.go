package sim

// This file keeps the released names that have a plainer one.

// Way is the former name of Direction.
type Way = Direction
