//go:build !race

package scheduler

func raceDisable() {}
func raceEnable()  {}
