about: Leader and followers are killed, frozen and cut off in turn, under clients and watches.
for: 30s
needs: {masters: 3}
workload: {clients: 8}
faults:
  - {do: kill-process, process: leader, at: 1s, every: 30s}
  - {do: freeze-process, process: leader, at: 4s, every: 30s, for: 5s}
  - {do: cut-link, process: leader, peers: masters, at: 10s, every: 30s, for: 3s}
  - {do: cut-link, process: leader, peers: masters, ways: in, at: 14s, every: 30s, for: 2s}
  - {do: cut-link, process: leader, peers: masters, ways: out, at: 17s, every: 30s, for: 2s}
  - {do: cut-link, process: follower, peers: masters, at: 20s, every: 30s, for: 1s..2s}
  - {do: cut-link, process: follower, peers: masters, ways: out, at: 23s, every: 30s, for: 1s..2s}
  - {do: freeze-process, process: follower, at: 26s, every: 30s, for: 1s..2s}
  - {do: kill-process, process: follower, at: 29s, every: 30s}
expect: {writeWithin: 10s, settleWithin: 1m}
