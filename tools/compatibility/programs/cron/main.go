// Cron is the smoke test of github.com/robfig/cron.
package main

import (
	"fmt"
	"time"

	"github.com/robfig/cron/v3"

	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

func test() {
	// Berlin and New York change to summer time in March, and Sydney from it in April.
	for _, zone := range []string{"Europe/Berlin", "America/New_York", "Australia/Sydney", "Asia/Kolkata"} {
		schedule := smoke.Must(cron.ParseStandard("CRON_TZ=" + zone + " 30 2 * * SUN"))
		at := time.Date(2024, time.March, 1, 0, 0, 0, 0, time.UTC)
		fmt.Print(zone, ":")
		for range 6 {
			at = schedule.Next(at)
			fmt.Print(" ", at.Format("01-02T15:04"))
		}
		fmt.Println()
	}
	_, err := cron.ParseStandard("CRON_TZ=Nowhere/Town 0 0 * * *")
	fmt.Println(err)

	scheduler, ticks := cron.New(cron.WithSeconds()), make(chan time.Time, 100)
	smoke.Must(scheduler.AddFunc("* * * * * *", func() { ticks <- time.Now() }))
	started := time.Now()
	scheduler.Start()
	smoke.Receive(ticks)
	fmt.Println("two runs take over a second:", smoke.Receive(ticks).Sub(started) > time.Second)
	smoke.Receive(scheduler.Stop().Done())
}
