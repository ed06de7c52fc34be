package quoratetest

import (
	"encoding/json"
	"strconv"
	"testing"
)

// Chaos has the clients of a cluster meet failures, for one test, which ends if one is refused.
type Chaos struct {
	t       testing.TB
	control string   // URL
	login   []string // flags for the events that talk to the nodes
}

// Chaos is for a cluster that StartChaos started.
func (cluster *Cluster) Chaos(t testing.TB) *Chaos {
	t.Helper()
	if cluster.ChaosURL == "" {
		t.Fatal("this cluster has no chaos proxy: start it with quoratetest.StartChaos")
	}
	chaos := &Chaos{t: t, control: cluster.ChaosURL}
	if cluster.CommandConfig != "" {
		chaos.login = []string{"--command-config", cluster.CommandConfig}
	}
	return chaos
}

// Add breaks what the rule says, as "produce topic=orders -> NOT_ENOUGH_REPLICAS x3". It ends with the
// test.
func (chaos *Chaos) Add(rule string) *Rule {
	chaos.t.Helper()
	added := &Rule{chaos: chaos}
	chaos.ask(&added.entry, "add", "--for", "24h", "-o", "json", "--", rule)
	chaos.t.Cleanup(added.Remove)
	return added
}

// Do has something happen once, as "kill", "leader:orders/0".
func (chaos *Chaos) Do(event, target string) {
	chaos.t.Helper()
	chaos.ask(nil, "do", append(chaos.login, "--", event, target)...)
}

// Clock makes all that exists now as old as if the time had passed: "+7d".
func (chaos *Chaos) Clock(jump string) {
	chaos.t.Helper()
	chaos.ask(nil, "clock", "--", jump)
}

// Reads the answer into `answer`, unless that is nil.
func (chaos *Chaos) ask(answer any, command string, arguments ...string) {
	chaos.t.Helper()
	said := quorate(chaos.t, append([]string{"chaos", command, "--control", chaos.control}, arguments...)...)
	if answer == nil {
		return
	}
	if err := json.Unmarshal(said, answer); err != nil {
		chaos.t.Fatalf("quorate chaos %s: %v", command, err)
	}
}

// Rule is one that Chaos.Add made.
type Rule struct {
	chaos *Chaos
	entry ruleEntry // Struck is up to date once the rule has ended
	ended bool
}

type ruleEntry struct {
	ID     int `json:"id"`
	Struck int `json:"struck"`
}

// Struck is how many requests it struck; it may have ended.
func (rule *Rule) Struck() int {
	rule.chaos.t.Helper()
	if rule.ended {
		return rule.entry.Struck
	}
	var list struct {
		Rules []ruleEntry `json:"rules"`
	}
	rule.chaos.ask(&list, "list", "-o", "json")
	for _, entry := range list.Rules {
		if entry.ID == rule.entry.ID {
			return entry.Struck
		}
	}
	rule.chaos.t.Fatalf("rule %d is not on any more, and this test did not end it", rule.entry.ID)
	return 0
}

// Remove ends it, unless it has ended.
func (rule *Rule) Remove() {
	rule.chaos.t.Helper()
	if rule.ended {
		return
	}
	rule.entry.Struck = rule.Struck()
	rule.chaos.ask(nil, "remove", strconv.Itoa(rule.entry.ID))
	rule.ended = true
}
