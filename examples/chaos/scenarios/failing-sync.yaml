about: A sync of a master's log fails, and the master must end before it acknowledges anything.
for: 20s
needs: {masters: 3}
workload: {clients: 4}
faults:
  - {do: fail-sync, process: leader, at: 1s, every: 10s}
  - {do: fail-sync, process: follower, at: 6s, every: 10s}
expect: {writeWithin: 10s}
