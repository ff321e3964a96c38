package scenarios

var TolerancesOf = tolerancesOf
