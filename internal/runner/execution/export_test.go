package execution

var TolerancesOf = tolerancesOf
