// The closed loop of closed-loop.ts through etcd's own client. load-program.ts defines the input and the output.
package main

import (
	"context"
	"fmt"
	"log"
	"math/rand"
	"os"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/clientv3"
)

func main() {
	client, err := clientv3.NewFromURL(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	for {
		var operation string
		var inFlight, durationMs, keys, valueBytes int
		if _, err := fmt.Scanln(&operation, &inFlight, &durationMs, &keys, &valueBytes); err != nil {
			return
		}
		value := strings.Repeat(".", valueBytes)
		began, slots := time.Now(), make(chan []int64)
		runSlot := func() {
			var latenciesUs []int64
			for len(latenciesUs) == 0 || time.Since(began).Milliseconds() < int64(durationMs) {
				key, start := fmt.Sprint("k", rand.Intn(keys)), time.Now()
				request := clientv3.OpGet(key)
				if operation == "write" {
					request = clientv3.OpPut(key, value)
				}
				if _, err := client.Do(context.Background(), request); err != nil {
					log.Fatal(err)
				}
				latenciesUs = append(latenciesUs, time.Since(start).Microseconds())
			}
			slots <- latenciesUs
		}
		for slot := 0; slot < inFlight; slot++ {
			go runSlot()
		}
		var all []int64
		for slot := 0; slot < inFlight; slot++ {
			all = append(all, <-slots...)
		}
		fmt.Println(time.Since(began).Microseconds(), all)
	}
}
