// Package linear judges whether the operations on persistent services are linearizable, and explains why they are not.
package linear
