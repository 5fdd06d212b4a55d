package source

import (
	"os"
	"testing"
)

func TestWorkAddress(t *testing.T) {
	host, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	for queue, want := range map[string]string{
		":4222":                             "nats://127.0.0.1:4222",
		"0.0.0.0:4222?cert=a.pem&key=b.pem": "tls://" + host + ":4222?ca=a.pem",
		":4222?cert=a&key=b&ca=tls/ca.pem":  "tls://127.0.0.1:4222?ca=tls/ca.pem",
		"10.0.0.5:4222":                     "nats://10.0.0.5:4222",
		"tls://a:1,tls://b:2":               "tls://a:1,tls://b:2",
	} {
		if got := workAddress(queue); got != want {
			t.Errorf("workers of %s are sent to %s, want %s", queue, got, want)
		}
	}
}
