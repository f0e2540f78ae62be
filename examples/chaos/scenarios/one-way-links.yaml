about: A master speaks but does not hear, or hears but is not heard.
for: 20s
needs: {masters: 3}
workload: {clients: 4}
faults:
  - {do: cut-link, process: leader, peers: masters, ways: in, at: 1s, every: 16s, for: 1s..3s}
  - {do: cut-link, process: leader, peers: masters, ways: out, at: 5s, every: 16s, for: 1s..3s}
  - {do: cut-link, process: follower, peers: masters, ways: in, at: 9s, every: 16s, for: 1s..3s}
  - {do: cut-link, process: follower, peers: masters, ways: out, at: 13s, every: 16s, for: 1s..3s}
expect: {writeWithin: 10s}
