// Command service sends invoices every hour, and reminders from its leader.
package main

import (
	"context"
	"log"
	"time"

	"example.com/service/billing"
)

func send(what string) billing.Task {
	return func(context.Context) error {
		log.Println("sending", what)
		return nil
	}
}

func main() {
	ctx := context.Background()
	go func() { log.Fatal(billing.Remind(ctx, send("reminders"))) }()
	for range time.Tick(time.Hour) {
		if err := billing.Invoice(ctx, send("invoices")); err != nil {
			log.Println(err)
		}
	}
}
