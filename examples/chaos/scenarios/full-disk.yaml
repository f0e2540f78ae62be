about: A master's log finds no room, and writes go on once there is room again.
for: 20s
needs: {masters: 3}
workload: {clients: 4}
faults:
  - {do: fill-disk, process: leader, at: 1s, every: 12s, for: 2s..4s}
  - {do: fill-disk, process: follower, at: 7s, every: 12s, for: 2s..4s}
expect: {writeWithin: 15s}
