about: All masters are killed at once, and every acknowledged write must be there afterwards.
for: 20s
needs: {masters: 3, majority: true}
workload: {clients: 8}
faults:
  - {do: kill-process, process: all-masters, at: 2s, every: 6s..9s}
expect: {writeWithin: 20s, settleWithin: 1m}
