package cause

import (
	"strings"
	"testing"
)

func TestKeyPatternHasNoValues(t *testing.T) {
	for key, want := range map[string]string{
		"order-1": "{id}", "lock:ORDER-1": "lock:{id}", "balance:a": "balance:{id}", "a:a:a:total": "{id}:total",
		"stock": "stock", "report:2000-01-31T01:00": "report:{id}", "user_42_cart": "user_{id}_cart",
		"mail:1b9d6bcd-bbfd-4b2d-9b5d-ab8dfbbd4bed": "mail:{id}", "{order-1}:paid": "{{id}}:paid",
		"/locks/report/_c_ab-lock-0000000007": "/locks/report", "two words; and more": "two_words;_and_more", "": `""`,
		strings.Repeat("é", 100): strings.Repeat("é", mostKeyRunes),
	} {
		got := keyPattern(key, []string{"order-1", "a"})
		if got != want || !IsExactSignature("pay(): race on "+got) {
			t.Errorf("%q gives %q, want %q", key, got, want)
		}
	}
}

func TestGistHasNoValues(t *testing.T) {
	for message, want := range map[string]string{
		"AssertionError: refunded twice":          "AssertionError: refunded twice",
		"alice was charged 2 times":               "{id} was charged {id} times",
		"the balance is -5":                       "the balance is {id}",
		"an invoice was issued twice: [0 0 1]":    "an invoice was issued twice",
		`the status is "paid"`:                    "the status is",
		"one two three four five six seven 8 and": "one two three four five six seven {id}",
	} {
		if got := gist(message, []string{"alice"}); got != want {
			t.Errorf("%q gives %q, want %q", message, got, want)
		}
	}
}
