about: A master's syncs take a fifth of a second, or longer than an election.
for: 20s
needs: {masters: 3}
workload: {clients: 4}
faults:
  - {do: slow-disk, process: leader, at: 1s, every: 10s, for: 2s..4s}
  - {do: slow-disk, process: master, by: 1s, at: 6s, every: 10s, for: 2s..4s}
expect: {writeWithin: 10s}
